#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "net/hdfs/transfer/operation.h"
#include "server/data/testing/block_client.h"
#include "server/data/testing/server_test.h"

// Writers that go on with a block: after it was closed, or after their connection broke.
namespace jfs::data_server {
namespace {

using testing::HasSubstr;
using transfer::WriteStage;

// Returns a request that gives the block a new stamp, and changes *block as the masters do.
transfer::WriteBlock RequestWithNewStamp(ClientBlock* block, WriteStage stage) {
  block->open = true;
  transfer::WriteBlock request = WriteRequest(*block, stage);
  RaiseStamp(block, &request);
  return request;
}

class AppendTest : public ServerTest {
 protected:
  // Opens the block again, and returns the request of a Java client.
  static transfer::WriteBlock AppendRequest(ClientBlock* block) {
    server().Reopen(block);
    return RequestWithNewStamp(block, WriteStage::kAppend);
  }
};

// ---- Append ----

// Java gets one more stamp for each append. Go and Rust keep that of the masters.
TEST_F(AppendTest, UnderBothStamps) {
  for (const bool new_stamp : {true, false}) {
    for (const size_t size : {1, 511, 512, 700}) {
      SCOPED_TRACE(Concat(size, new_stamp ? " new" : " old"));
      const std::string data = RandomBytes(size + 1000, size);
      const ClientBlock before = Write(data.substr(0, size));
      ClientBlock block = before;
      server().Reopen(&block);
      BlockWriting writing(port(), new_stamp ? RequestWithNewStamp(&block, WriteStage::kAppend)
                                             : WriteRequest(block, WriteStage::kAppend));
      ASSERT_EQ(writing.Begin(), absl::OkStatus());
      // The first packet fills the chunk. It may be empty.
      const size_t rest = (512 - size % 512) % 512;
      ASSERT_EQ(writing.Write(std::string_view(data).substr(size, rest)), absl::OkStatus());
      ASSERT_EQ(writing.Write(std::string_view(data).substr(size + rest)), absl::OkStatus());
      ASSERT_EQ(writing.Finish(), absl::OkStatus());
      EXPECT_TRUE(Stored(block) == data);
      block = Refreshed(block);
      EXPECT_NE(block.object.stamp, before.object.stamp);
      EXPECT_TRUE(Read(block, 0, data.size()) == data);
      // Readers with the old location, and snapshots, still need the old object.
      EXPECT_TRUE(Read(before, 0, size) == data.substr(0, size));
    }
  }
}

// The object of a truncated block has bytes that the file does not have any more.
TEST_F(AppendTest, AfterATruncation) {
  const std::string data = RandomBytes(1500, 1);
  for (const size_t size : {1, 512, 700, 1499}) {
    SCOPED_TRACE(size);
    ClientBlock block = Write(data);
    block.bytes = size;
    BlockWriting writing(port(), AppendRequest(&block));
    ASSERT_EQ(writing.Begin(), absl::OkStatus());
    ASSERT_EQ(writing.Write("more"), absl::OkStatus());
    EXPECT_TRUE(Read(block, 0, size + 4) == data.substr(0, size) + "more");
    ASSERT_EQ(writing.Finish(), absl::OkStatus());
    EXPECT_TRUE(Stored(block) == data.substr(0, size) + "more");
  }
}

TEST_F(AppendTest, OfNothing) {
  const std::string data = RandomBytes(1500, 1);
  ClientBlock block = Write(data);
  block.bytes = 700;
  BlockWriting writing(port(), AppendRequest(&block));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Finish(), absl::OkStatus());
  EXPECT_TRUE(Stored(block) == data.substr(0, 700));
}

TEST_F(AppendTest, ToAnEmptyBlock) {
  ClientBlock block = Write("");
  BlockWriting writing(port(), AppendRequest(&block));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Write("first"), absl::OkStatus());
  ASSERT_EQ(writing.Finish(), absl::OkStatus());
  EXPECT_EQ(Stored(block), "first");
}

// The server may still tidy up when the client comes again.
TEST_F(AppendTest, RightAfterTheLastAcknowledgement) {
  for (int i = 0; i < 25; ++i) {
    ClientBlock block = NewBlock();
    BlockWriting first(port(), WriteRequest(block, WriteStage::kCreate));
    ASSERT_EQ(first.Begin(), absl::OkStatus());
    ASSERT_EQ(first.Write("old"), absl::OkStatus());
    ASSERT_EQ(first.Send({.offset = 3, .sequence = 1, .last = true}, ""), absl::OkStatus());
    ASSERT_EQ(first.AwaitAck(1), absl::OkStatus());
    block = Refreshed(block);
    BlockWriting next(port(), AppendRequest(&block));
    ASSERT_EQ(next.Begin(), absl::OkStatus()) << i;
    ASSERT_EQ(next.Write(" new"), absl::OkStatus());
    ASSERT_EQ(next.Finish(), absl::OkStatus());
    EXPECT_EQ(Stored(block), "old new");
  }
}

// The connection broke before the client had the answer. Nothing was written yet.
TEST_F(AppendTest, ASecondAttempt) {
  ClientBlock block = Write("old");
  BlockWriting first(port(), AppendRequest(&block));
  ASSERT_EQ(first.Begin(), absl::OkStatus());
  first.connection().Close();
  BlockWriting second(port(), RequestWithNewStamp(&block, WriteStage::kAppendRecovery));
  ASSERT_EQ(second.Begin(), absl::OkStatus());
  ASSERT_EQ(second.Write(" new"), absl::OkStatus());
  ASSERT_EQ(second.Finish(), absl::OkStatus());
  EXPECT_EQ(Stored(block), "old new");
}

TEST_F(AppendTest, RefusesBytesThatTheBlockDoesNotHave) {
  ClientBlock block = Write("old");
  block.bytes = 4;
  BlockWriting writing(port(), AppendRequest(&block));
  const absl::Status refused = writing.Begin();
  EXPECT_TRUE(absl::IsFailedPrecondition(refused)) << refused;
  EXPECT_THAT(MessageOf(refused), HasSubstr("4 bytes"));
}

// This server still has the block on its disk, because the masters did not confirm that it is
// stored. Since then another server has changed it.
TEST_F(AppendTest, LeftOverFilesAreNotTheBlock) {
  for (const std::string data : {"other", "other bytes", "other bytes and more"}) {
    SCOPED_TRACE(data);
    ClientBlock block = NewBlock();
    server().masters().Refuse("storeBlock", "not now");
    EXPECT_TRUE(absl::IsAborted(WriteNew(port(), block, "these bytes")));
    server().masters().Allow("storeBlock");
    server().StoreElsewhere(data, &block);
    EXPECT_EQ(Read(block, 0, data.size()), data);
    BlockWriting writing(port(), AppendRequest(&block));
    ASSERT_EQ(writing.Begin(), absl::OkStatus());
    ASSERT_EQ(writing.Write(", new"), absl::OkStatus());
    ASSERT_EQ(writing.Finish(), absl::OkStatus());
    EXPECT_EQ(Stored(block), data + ", new");
  }
}

// The masters deny the block's last stamp before the server's next refresh.
TEST_F(AppendTest, MastersThatWereJustRolledBackCostNoLeftOverFiles) {
  TestServer own;
  own.config().node.refresh_interval = own.config().node.gc_interval = 3600 * kSecond;
  own.masters().SetLastStamp(9000);
  ASSERT_EQ(own.Serve(), absl::OkStatus());
  ClientBlock block = own.NewBlock();
  own.masters().Refuse("storeBlock", "not now");
  EXPECT_TRUE(absl::IsAborted(WriteNew(own.data_port(), block, "these bytes")));
  own.masters().Allow("storeBlock");
  own.StoreElsewhere("other bytes", &block);
  own.Reopen(&block);
  own.masters().SetLastStamp(8000);
  BlockWriting writing(own.data_port(), RequestWithNewStamp(&block, WriteStage::kAppend));
  EXPECT_FALSE(writing.Begin().ok());
  EXPECT_TRUE(std::filesystem::exists(own.ReplicaPath(block)));
}

// ---- Recovery of a broken connection ----

TEST_F(AppendTest, GoesOnAfterABreak) {
  const std::string data = RandomBytes(3000, 1);
  for (const size_t written : {0, 100, 512, 1300}) {
    for (const size_t known : {size_t{0}, written / 2, written}) {
      SCOPED_TRACE(Concat(written, " written, ", known, " known"));
      ClientBlock block = NewBlock();
      BlockWriting first(port(), WriteRequest(block, WriteStage::kCreate));
      ASSERT_EQ(first.Begin(), absl::OkStatus());
      ASSERT_EQ(first.Write(std::string_view(data).substr(0, written)), absl::OkStatus());
      first.connection().Close();

      // The client does not know which of its packets have arrived.
      transfer::WriteBlock request = RequestWithNewStamp(&block, WriteStage::kStreamingRecovery);
      request.min_bytes = known;
      request.max_bytes = 2000;
      BlockWriting second(port(), request);
      ASSERT_EQ(second.Begin(), absl::OkStatus());
      ASSERT_EQ(second.WriteAll(std::string_view(data).substr(known), 600), absl::OkStatus());
      ASSERT_EQ(second.Finish(), absl::OkStatus());
      EXPECT_TRUE(Stored(block) == data);
    }
  }
}

// The first writer may still be alive, behind a broken network.
TEST_F(AppendTest, ASecondWriterTakesOver) {
  ClientBlock block = NewBlock();
  BlockWriting first(port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(first.Begin(), absl::OkStatus());
  ASSERT_EQ(first.Write("first"), absl::OkStatus());
  const ClientBlock old = block;
  block.bytes = 5;
  BlockWriting second(port(), RequestWithNewStamp(&block, WriteStage::kStreamingRecovery));
  ASSERT_EQ(second.Begin(), absl::OkStatus());
  EXPECT_TRUE(first.connection().ReadToEnd().ok());
  EXPECT_FALSE(first.Write(" late").ok());
  ASSERT_EQ(second.Write(" second"), absl::OkStatus());

  // Nor can it come back with its old stamp.
  transfer::WriteBlock request = WriteRequest(old, WriteStage::kStreamingRecovery);
  request.max_bytes = 1000;
  const absl::Status refused = BlockWriting(port(), request).Begin();
  EXPECT_TRUE(absl::IsFailedPrecondition(refused)) << refused;
  EXPECT_THAT(MessageOf(refused), HasSubstr("another writer"));
  ASSERT_EQ(second.Finish(), absl::OkStatus());
  EXPECT_EQ(Stored(block), "first second");
}

// Only the end of the block was not acknowledged. The client sends no packets any more.
TEST_F(AppendTest, CloseRecovery) {
  for (const std::string& data : {std::string(), std::string("some bytes"), RandomBytes(900, 1)}) {
    SCOPED_TRACE(data.size());
    ClientBlock block = NewBlock();
    BlockWriting first(port(), WriteRequest(block, WriteStage::kCreate));
    ASSERT_EQ(first.Begin(), absl::OkStatus());
    ASSERT_EQ(first.Write(data), absl::OkStatus());
    first.connection().Close();
    block.bytes = data.size();
    BlockWriting second(port(), RequestWithNewStamp(&block, WriteStage::kCloseRecovery));
    ASSERT_EQ(second.Begin(), absl::OkStatus());
    EXPECT_TRUE(Stored(block) == data);
    EXPECT_TRUE(second.connection().ReadToEnd().ok());
  }
}

// The block was stored, but the acknowledgement was lost. The client's token is from before.
TEST_F(AppendTest, CloseRecoveryOfAStoredBlock) {
  for (const std::string& data : {std::string(), std::string("some bytes")}) {
    SCOPED_TRACE(data);
    ClientBlock block = Write(data);
    block.object = {};
    BlockWriting again(port(), RequestWithNewStamp(&block, WriteStage::kCloseRecovery));
    ASSERT_EQ(again.Begin(), absl::OkStatus());
    EXPECT_TRUE(again.connection().ReadToEnd().ok());
  }
}

// The block was cut, and its writer has appended as much again, at a server that is gone.
TEST_F(AppendTest, CloseRecoveryDoesNotTakeOldBytesForNewOnes) {
  ClientBlock block = Write("some bytes");
  ClientBlock cut = block;
  cut.bytes = 4;
  server().Reopen(&cut);
  block.generation_stamp = cut.generation_stamp;
  const absl::Status refused =
      BlockWriting(port(), RequestWithNewStamp(&block, WriteStage::kCloseRecovery)).Begin();
  EXPECT_TRUE(absl::IsFailedPrecondition(refused)) << refused;
}

// ---- What must not exist ----

TEST_F(AppendTest, ABlockIsCreatedOnce) {
  const ClientBlock block = NewBlock();
  BlockWriting first(port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(first.Begin(), absl::OkStatus());
  ASSERT_EQ(first.Write("some bytes"), absl::OkStatus());
  const absl::Status refused =
      BlockWriting(port(), WriteRequest(block, WriteStage::kCreate)).Begin();
  EXPECT_TRUE(absl::IsFailedPrecondition(refused)) << refused;
  EXPECT_EQ(Read(block, 0, 10), "some bytes");
}

TEST_F(AppendTest, AStoredBlockIsNotCreatedAgain) {
  ClientBlock block = Write("some bytes");
  block.bytes = 0;
  for (const bool knows_it : {true, false}) {
    if (!knows_it) block.object = {};
    const absl::Status refused =
        BlockWriting(port(), WriteRequest(block, WriteStage::kCreate)).Begin();
    EXPECT_TRUE(absl::IsFailedPrecondition(refused)) << refused;
  }
}

}  // namespace
}  // namespace jfs::data_server
