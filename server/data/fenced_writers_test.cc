#include <set>

#include "gtest/gtest.h"

#include "core/data_node/maintenance/replica_cleaner.h"
#include "os/testing/temporary_directory.h"
#include "server/data/testing/fake_masters.h"
#include "server/data/testing/local_node.h"

// Which writers a data server fails after it has been out of touch with the masters.
namespace jfs::data_server {
namespace {

class FencedWritersTest : public testing::Test {
 protected:
  static constexpr ns::BlockId kBlock = 1073741825;
  static constexpr ns::InodeId kFileId = 16390;
  static constexpr uint64_t kGranted = 1005;

  FencedWritersTest() { EXPECT_EQ(node_.volumes().Refresh(), absl::OkStatus()); }

  // The writer is setting up its pipeline, and has yet to replace the replica of an earlier one.
  bool IsDropped(bool open, uint64_t masters_stamp, ns::BlockId listed = kBlock) {
    fake_.SetBlock({.file_id = kFileId, .block = {kBlock, masters_stamp}, .open = open});
    blocks::OpenBlock block = {.file_id = kFileId,
                               .id = kBlock,
                               .generation_stamp = kGranted,
                               .volume = FakeMasters::kFirstVolume};
    bool dropped = false;
    auto claim = *node_.context().replicas->Take(kBlock, {{block, [&] { dropped = true; }}});
    block.generation_stamp -= 4;
    EXPECT_EQ(claim.Create(block, 0, /*hidden=*/false), absl::OkStatus());
    std::set<ns::BlockId> unchecked = {listed};
    EXPECT_EQ(blocks::DropFencedWriters(node_.context(), &unchecked), absl::OkStatus());
    EXPECT_TRUE(unchecked.empty());
    return dropped;
  }

  const os::TemporaryDirectory root_;
  FakeMasters fake_;
  const LocalNode node_{fake_, {{FakeMasters::kNamespaceName, "file://" + root_.path()}}};
};

TEST_F(FencedWritersTest, AWriterIsJudgedByItsTokenAndNotByTheReplica) {
  EXPECT_FALSE(IsDropped(/*open=*/true, kGranted));
  EXPECT_FALSE(IsDropped(/*open=*/true, kGranted - 1)) << "before its updatePipeline";
  EXPECT_TRUE(IsDropped(/*open=*/true, kGranted + 1)) << "another writer has the block";
  EXPECT_TRUE(IsDropped(/*open=*/false, kGranted));
  EXPECT_FALSE(IsDropped(/*open=*/false, kGranted, /*listed=*/kBlock + 1));
}

}  // namespace
}  // namespace jfs::data_server
