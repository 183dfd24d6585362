// Restarts one of three masters while clients write.
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "os/testing/temporary_directory.h"
#include "tests/process/master_process.h"

namespace jfs {
namespace {

using testing::HasSubstr;
using testing::Not;

// The others keep enough of their log for a master that is away for some seconds. Otherwise each
// restart would cost a copy of the whole state.
TEST(Restart, NeedsNoCopyOfTheState) {
  const os::TemporaryDirectory directory;
  std::vector<std::string> directories;
  for (int i = 1; i <= 3; ++i) {
    directories.push_back(absl::StrCat(directory.path(), "/", i));
    std::filesystem::create_directory(directories.back());
  }
  const GroupFlags flags(directories);
  std::vector<std::unique_ptr<MasterProcess>> masters;
  const auto start = [&](size_t i, const std::string& run) {
    std::vector<std::string> all = flags.ToVector(i);
    for (std::string& flag : all) {
      if (flag.starts_with("--namespace.log.segment-bytes")) {
        flag = "--namespace.log.segment-bytes=1048576";
      }
    }
    return std::make_unique<MasterProcess>(
        all, absl::StrCat(directory.path(), "/", run, "-", i, ".log"));
  };
  for (size_t i = 0; i < 3; ++i) masters.push_back(start(i, "first"));
  TestClient client(flags.rpc_ports);
  // Each command has nearly eight kilobytes.
  std::string parent;
  for (int i = 0; i < 31; ++i) absl::StrAppend(&parent, "/", std::string(250, 'a'));
  ASSERT_EQ(client.Mkdirs(parent), "");

  masters[0]->Kill();
  // The others wait for it for two election timeouts.
  SleepMillis(7000);
  // Three segments of the log, so the states are written to disk meanwhile.
  for (int i = 0; i < 400; ++i) ASSERT_EQ(client.Mkdirs(absl::StrCat(parent, "/", i)), "");
  masters[0] = start(0, "second");
  ASSERT_TRUE(masters[0]->WaitForLog("follows master")) << masters[0]->log();
  // Now the first one is needed, so it must have everything.
  masters[1]->Kill();
  EXPECT_EQ(client.Mkdirs("/after"), "");
  EXPECT_TRUE(client.Exists(absl::StrCat(parent, "/399")));
  EXPECT_THAT(masters[0]->log(), Not(HasSubstr("installing a snapshot")));
}

}  // namespace
}  // namespace jfs
