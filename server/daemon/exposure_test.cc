#include "server/daemon/exposure.h"

#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"

namespace jfs::daemon {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

std::string MakeFile(const std::string& name) {
  std::string path = testing::TempDir() + name;
  std::ofstream(path) << "\n";
  return path;
}

TEST(Exposure, ShownSettingsHaveNoCredentials) {
  constexpr KeyInfo kRows[] = {{"port", "1", ""}};
  EXPECT_EQ(
      ShowSettings({{"a.access.secret", {"s"}}, {"a.proxy", {"p"}}, {"a.uri", {"oss://k:s@b"}}},
                   {.keys = kRows}),
      "a.access.secret=<redacted>\na.proxy=<redacted>\na.uri=<redacted>\nport=1\n");
}

TEST(Exposure, NamesReadableSecretsWithoutTheirValues) {
  const std::string file = MakeFile("secret.cfg");
  const Settings settings = {{"namespace.ots.accessSecret", {"hunter2", file + ":3"}},
                             {"namespace.meta-dir", {"/d", file + ":4"}}};
  chmod(file.c_str(), 0644);
  EXPECT_THAT(DescribeExposure(settings, false),
              ElementsAre(AllOf(HasSubstr(file), Not(HasSubstr("hunter2")))));
  chmod(file.c_str(), 0640);
  EXPECT_THAT(DescribeExposure(settings, false), IsEmpty());
  EXPECT_THAT(
      DescribeExposure({{"jfs.namespaces.a.oss.access.secret", {"s", "command line"}}}, false),
      ElementsAre(HasSubstr("is a flag")));
  EXPECT_EQ(DescribeExposure({}, true).size(), geteuid() == 0 ? 1u : 0u);
}

TEST(Exposure, HidesOnlySecretFlags) {
  std::vector<std::string> words = {"p",        "--a.accessSecret=abc", "--b.access.secret", "de",
                                    "--port=1", "--c.accessKey"};
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  HideSecretFlags(static_cast<int>(argv.size()), argv.data());
  EXPECT_THAT(words, ElementsAre("p", "--a.accessSecret=xxx", "--b.access.secret", "xx", "--port=1",
                                 "--c.accessKey"));
}

TEST(Exposure, ForbidsCoreFilesUnlessAsked) {
  setenv("JFS_CORE_FILES", "1", 1);
  ForbidCoreFiles();
  EXPECT_EQ(prctl(PR_GET_DUMPABLE), 1);
  unsetenv("JFS_CORE_FILES");
  ForbidCoreFiles();
  EXPECT_EQ(prctl(PR_GET_DUMPABLE), 0);
  prctl(PR_SET_DUMPABLE, 1);
}

TEST(Exposure, DistrustsTheFileOfAnotherUser) {
  const std::string file = MakeFile("found.cfg");
  EXPECT_TRUE(CheckOwnerOfFoundFile(file).ok());
  EXPECT_TRUE(CheckOwnerOfFoundFile(file + ".missing").ok());
  if (chown(file.c_str(), 12345, 12345) != 0) GTEST_SKIP() << "only root can give a file away";
  EXPECT_THAT(MessageOf(CheckOwnerOfFoundFile(file)), HasSubstr("--conf " + file));
}

}  // namespace
}  // namespace jfs::daemon
