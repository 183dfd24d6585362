#include "cli/admin/tree_export.h"

#include <map>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/history/find_namespace.h"
#include "core/ns/rows/keys.h"
#include "core/ns/testing/test_world.h"

namespace jfs::cli {
namespace {

class TreeExportTest : public testing::Test {
 protected:
  absl::Status Export() {
    return VisitTree(world_.store(), history::FindNamespace(world_.store(), "")->root,
                     [&](const ExportedInode& inode) {
                       const std::string path(inode.path);
                       order_ += path + " ";
                       json_[path] = FormatJsonLine(inode);
                       table_[path] = FormatDelimitedLine(inode, "|", absl::UTCTimeZone());
                       return absl::OkStatus();
                     });
  }

  ns::TestWorld world_;
  std::string order_;
  std::map<std::string, std::string> json_, table_;
};

TEST_F(TreeExportTest, VisitsTheTreeWithoutWhatIsDeleted) {
  world_.Make("/b/ /b/d/ /b/d/f /b/e /a /c/ /c/d/ /c/d/f /z/");
  world_.Run(ns::Delete{.path = "/c", .recursive = true});
  ASSERT_TRUE(world_.ns().deletes_pending());
  ASSERT_TRUE(Export().ok());
  EXPECT_EQ(order_, "/ /a /b /b/d /b/d/f /b/e /z ");
}

TEST_F(TreeExportTest, PrintsAttributes) {
  world_.Make("/d/=01777,alice,users");
  world_.Run(ns::SetQuota{.path = "/d", .names = 9});
  world_.Run(ns::ImportFile{"/d/f", 0640, "bob", "staff", WallMillis(60'000), WallMillis(120'000),
                            /*replication=*/2, /*block_size=*/1 << 20, /*length=*/3 << 19});
  world_.Run(ns::ModifyAclEntries{"/d/f", ns::AclOf("user:carol:r--")});
  ASSERT_TRUE(Export().ok());
  EXPECT_EQ(table_["/d/f"],
            "/d/f|2|1970-01-01 00:01|1970-01-01 00:02|1048576|2|1572864|0|0|-rw-r-----+|bob|staff");
  EXPECT_THAT(table_["/d"], testing::EndsWith("|0|0|0|9|-1|drwxrwxrwt|alice|users"));
  EXPECT_EQ(json_["/d/f"],
            Concat(R"({"path":"/d/f","type":"FILE","fileId":)", IdOf(world_, "/d/f"),
                   R"(,"owner":"bob","group":"staff","permission":"640","modificationTime":60000,)"
                   R"("accessTime":120000,"length":1572864,"replication":2,"blockSize":1048576,)"
                   R"("blocks":2,"acl":["user:carol:r--","group::r--"]})"));
}

TEST_F(TreeExportTest, NoNameBeginsALineOrAColumn) {
  for (const char* path : {"/a|b", "/a\n\"b\""}) world_.Run(ns::Mkdirs{path});
  ASSERT_TRUE(Export().ok());
  EXPECT_THAT(table_["/a|b"], testing::StartsWith("\"/a|b\"|0|"));
  EXPECT_THAT(table_["/a\n\"b\""], testing::StartsWith(R"("/a%x0A""b"""|0|)"));
  EXPECT_THAT(json_["/a\n\"b\""], testing::StartsWith(R"({"path":"/a\n\"b\"",)"));
}

TEST_F(TreeExportTest, ReportsCorruption) {
  world_.Make("/d/");
  kv::WriteBatch corruption;
  corruption.Put(ns::DirectoryKey(IdOf(world_, "/d")), "?");
  ASSERT_TRUE(world_.store().Write(corruption).ok());
  EXPECT_TRUE(absl::IsDataLoss(Export()));
}

TEST_F(TreeExportTest, AsksWhichOfSeveralNamespaces) {
  world_.Run(ns::CreateNamespace{"prod"});
  EXPECT_EQ(history::FindNamespace(world_.store(), "prod")->id, 2u);
  for (const char* name : {"", "other"}) {
    EXPECT_THAT(MessageOf(history::FindNamespace(world_.store(), name).status()),
                testing::HasSubstr("test, prod"));
  }
}

}  // namespace
}  // namespace jfs::cli
