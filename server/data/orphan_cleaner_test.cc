#include "core/data_node/maintenance/orphan_cleaner.h"

#include <deque>
#include <filesystem>
#include <fstream>
#include <string>

#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/blocks/object_format.h"
#include "os/testing/temporary_directory.h"
#include "server/data/testing/fake_masters.h"
#include "server/data/testing/local_node.h"

namespace jfs::data_server {
namespace {

class OrphanCleanerTest : public testing::Test {
 protected:
  // Starts a server. `deletes` and `most_percent` are as in DataNodeOptions.
  blocks::OrphanCleaner Cleaner(bool deletes, uint32_t most_percent) {
    const LocalNode& node = nodes_.emplace_back(
        fake_,
        std::vector<daemon::StoreSettings>{{FakeMasters::kNamespaceName, "file://" + root_.path()}},
        blocks::DataNodeOptions{.deletes_orphans = deletes, .most_orphans_percent = most_percent});
    EXPECT_EQ(node.volumes().Refresh(), absl::OkStatus());
    return blocks::OrphanCleaner(node.context());
  }

  blocks::Volume* volume() const { return nodes_.front().volumes().all().front(); }
  std::string PathOf(const blocks::ObjectId& id) const {
    return Concat(root_.path(), "/", volume()->NameOf(id));
  }
  void Store(const blocks::ObjectId& id) const {
    std::filesystem::create_directories(std::filesystem::path(PathOf(id)).parent_path());
    std::ofstream(PathOf(id)) << "0123456789";
  }
  bool Exists(const blocks::ObjectId& id) const { return std::filesystem::exists(PathOf(id)); }

  const os::TemporaryDirectory root_;
  FakeMasters fake_;
  std::deque<LocalNode> nodes_;
};

TEST_F(OrphanCleanerTest, DeletesWhatItFindsTwice) {
  blocks::OrphanCleaner cleaner = Cleaner(/*deletes=*/true, 100);
  const blocks::ObjectId used{1, 10}, orphan{2, 11}, late{3, 12};
  Store(used);
  Store(orphan);
  fake_.SetBlock({.block = {.id = used.block, .object = {FakeMasters::kFirstVolume, used.stamp}}});
  ASSERT_EQ(cleaner.Clean(volume()), absl::OkStatus());
  EXPECT_TRUE(Exists(orphan));
  EXPECT_EQ(cleaner.totals().orphans, 1u);
  EXPECT_EQ(cleaner.totals().bytes, 10u);

  Store(late);
  ASSERT_EQ(cleaner.Clean(volume()), absl::OkStatus());
  EXPECT_FALSE(Exists(orphan));
  EXPECT_TRUE(Exists(late));
  EXPECT_TRUE(Exists(used));
}

TEST_F(OrphanCleanerTest, OnlyCountsUnlessItMayDelete) {
  blocks::OrphanCleaner counting = Cleaner(/*deletes=*/false, 100);
  blocks::OrphanCleaner careful = Cleaner(/*deletes=*/true, 1);
  Store({2, 11});
  for (int i = 0; i < 3; ++i) {
    ASSERT_EQ(counting.Clean(volume()), absl::OkStatus());
    ASSERT_EQ(careful.Clean(volume()), absl::OkStatus());
  }
  EXPECT_TRUE(Exists({2, 11}));
}

TEST_F(OrphanCleanerTest, KeepsThoseOfAPredecessorForTheRetention) {
  for (const uint64_t floor : {99, 100}) {
    fake_.Recover(floor);
    blocks::OrphanCleaner cleaner = Cleaner(/*deletes=*/true, 100);
    Store({2, 11});
    for (int i = 0; i < 3; ++i) ASSERT_EQ(cleaner.Clean(volume()), absl::OkStatus());
    EXPECT_EQ(Exists({2, 11}), floor == 99);
  }
}

TEST_F(OrphanCleanerTest, DeletesNothingWithoutTheMasters) {
  blocks::OrphanCleaner cleaner = Cleaner(/*deletes=*/true, 100);
  Store({2, 11});
  ASSERT_EQ(cleaner.Clean(volume()), absl::OkStatus());
  fake_.Refuse("listUsedObjects", "not now");
  EXPECT_FALSE(cleaner.Clean(volume()).ok());
  EXPECT_TRUE(Exists({2, 11}));
}

TEST_F(OrphanCleanerTest, TheSecondSearchMayBeThatOfAnotherProcess) {
  const blocks::ObjectId orphan{2, 11}, late{3, 12};
  blocks::OrphanCleaner first = Cleaner(/*deletes=*/true, 100);
  std::string findings;
  const blocks::OrphanCleaner::Saved saved{nodes_.front().volumes().self(), &findings};
  Store(orphan);
  ASSERT_EQ(first.Clean(volume(), saved), absl::OkStatus());
  EXPECT_TRUE(Exists(orphan));
  Store(late);
  ASSERT_EQ(Cleaner(/*deletes=*/true, 100).Clean(volume(), saved), absl::OkStatus());
  EXPECT_FALSE(Exists(orphan));
  EXPECT_TRUE(Exists(late));
}

TEST_F(OrphanCleanerTest, FindingsDoNotCarryOverToAnotherCluster) {
  blocks::OrphanCleaner first = Cleaner(/*deletes=*/true, 100);
  std::string findings;
  const blocks::OrphanCleaner::Saved saved{nodes_.front().volumes().self(), &findings};
  Store({2, 11});
  ASSERT_EQ(first.Clean(volume(), saved), absl::OkStatus());
  fake_.Recover(/*floor=*/100);
  EXPECT_TRUE(absl::IsAborted(Cleaner(/*deletes=*/true, 100).Clean(volume(), saved)));
  EXPECT_TRUE(Exists({2, 11}));
}

}  // namespace
}  // namespace jfs::data_server
