#include <optional>
#include <string>

#include "gtest/gtest.h"

#include "core/blocks/block_token.h"
#include "core/data_node/pipeline/block_reader.h"
#include "os/testing/temporary_directory.h"
#include "server/data/testing/fake_masters.h"
#include "server/data/testing/local_node.h"
#include "server/data/testing/staged_writes.h"

// Where the bytes come from that a reader gets. Locations can be older than the block, and files
// can be left over on the local disk.
namespace jfs::data_server {
namespace {

using Claim = blocks::ReplicaMap::Claim;

constexpr ns::BlockId kId = 1073741825;
constexpr uint64_t kStamp = 1001;
constexpr ns::InodeId kFile = 16390;

class FindBlockTest : public testing::Test {
 protected:
  FindBlockTest() { EXPECT_EQ(node_.volumes().Refresh(), absl::OkStatus()); }

  // Has the block with so many bytes. Its writer is still there.
  Claim Write(uint64_t bytes) const {
    blocks::OpenBlock block = {.file_id = kFile, .id = kId, .generation_stamp = kStamp};
    Claim claim = *node_.context().replicas->Take(kId);
    EXPECT_EQ(claim.Create(block, bytes, /*hidden=*/false), absl::OkStatus());
    EXPECT_EQ(Append(std::string(bytes, 'x'), &block, &claim.files()), absl::OkStatus());
    claim.Publish(block);
    return claim;
  }
  static ns::Object Object(uint64_t bytes) {
    return {.volume = FakeMasters::kFirstVolume, .stamp = 9, .bytes = bytes, .crc32c = 1};
  }
  // Returns how long the block is that a reader finds, or nothing. `open` is what it believes.
  std::optional<uint64_t> Find(bool open, const ns::Object& object, uint64_t wanted,
                               uint64_t stamp = kStamp) {
    const blocks::BlockToken token{fake_.cluster(), FakeMasters::kNamespace, kFile,       open,
                                   object,          fake_.cluster(),         object.bytes};
    const auto reader = blocks::BlockReader::Open(node_.context(), token, kId, stamp, wanted);
    if (reader.ok()) return reader->bytes();
    EXPECT_TRUE(absl::IsNotFound(reader.status())) << reader.status();
    return std::nullopt;
  }

  const os::TemporaryDirectory root_;
  FakeMasters fake_;
  const LocalNode node_{fake_, {{FakeMasters::kNamespaceName, "file://" + root_.path()}}};
};

TEST_F(FindBlockTest, ABlockThatIsBeingWritten) {
  EXPECT_EQ(Find(true, {}, 5), std::nullopt);
  Claim claim = Write(10);
  EXPECT_EQ(Find(true, {}, 5), 10u);
  EXPECT_EQ(Find(true, {}, 11), 10u) << "the client is told how many there are";
  EXPECT_EQ(Find(true, {}, 5, kStamp - 1), 10u);
  EXPECT_EQ(Find(true, {}, 5, kStamp + 1), std::nullopt) << "it is written elsewhere now";
  // Its old object has other bytes at the end, because the block was shortened before the append.
  EXPECT_EQ(Find(true, Object(20), 10), 10u);

  // The location is from before the end of the block.
  claim.Remove(12);
  fake_.SetBlock({.file_id = kFile, .block = {kId, kStamp, 12, Object(12)}});
  EXPECT_EQ(Find(true, {}, 12), 12u);
  EXPECT_EQ(Find(true, Object(8), 12), 12u);
}

TEST_F(FindBlockTest, AClosedBlockIsInTheStore) {
  EXPECT_EQ(Find(false, Object(8), 8), 8u);
  const Claim left_over = Write(10);
  EXPECT_EQ(Find(false, Object(8), 8), 8u);
}

// The writer has come, and its server still copies the stored block.
TEST_F(FindBlockTest, AnAppendThatBegins) {
  EXPECT_EQ(Find(true, Object(8), 8), 8u);
  Write(10).Remove(10);
  const Claim claim = Write(0);
  EXPECT_EQ(Find(true, Object(8), 8), 8u);
}

}  // namespace
}  // namespace jfs::data_server
