#include "server/master/config/namespace_names.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "os/posix.h"
#include "storage/meta_directory.h"

namespace jfs::master {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

std::string Check(const std::string& directory, const std::string& text) {
  const auto settings =
      daemon::ParseFile("f", Concat(text, "\nnamespace.meta-dir=", directory), kNamespaced.keys);
  const auto warnings = CheckUsableNames(*settings, *Interpret(*settings, "box"));
  if (!warnings.ok()) return MessageOf(warnings.status());
  return warnings->empty() ? "fine" : "warning: " + warnings->front();
}

TEST(NamespaceNames, OnlyHostNamesAreUsable) {
  for (const char* name : {"test", "my-jfs", "2024", "A"}) EXPECT_EQ(ExplainUnusableName(name), "");
  for (const char* name : {"data_lake", "-a", "a-"}) EXPECT_NE(ExplainUnusableName(name), "");
}

TEST(NamespaceNames, OnlyANewClusterIsRefused) {
  const std::string directory = testing::TempDir() + "/names", name = "jfs.namespaces=a_b\n";
  ASSERT_TRUE(os::MakeDirectory(directory).ok());
  EXPECT_EQ(Check(directory, "jfs.namespaces=a-b"), "fine");
  EXPECT_THAT(Check(directory, name),
              StartsWith("f:1: jfs.namespaces: Hadoop's clients cannot open jfs://a_b/"));
  // A master of an old cluster has lost its disk.
  EXPECT_EQ(Check(directory, name + "jfs.namespaces.a_b.keep-name=true"), "fine");
  EXPECT_THAT(Check(directory, name + "namespace.backend.rocksdb.recovery.mode=true\n"
                                      "namespace.ots.instance=inst\nnamespace.ots.accessKey=k\n"
                                      "namespace.ots.endpoint=http://h\n"
                                      "namespace.ots.accessSecret=s"),
              StartsWith("warning: "));
  ASSERT_TRUE(storage::MetaDirectory::Open(directory, NodeId(1)).ok());
  EXPECT_THAT(Check(directory, name), StartsWith("warning: "));
  EXPECT_THAT(Check(directory, name), HasSubstr("namespace rename"));
}

}  // namespace
}  // namespace jfs::master
