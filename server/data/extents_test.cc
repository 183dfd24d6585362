#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/blocks/object_format.h"
#include "core/blocks/packet.h"
#include "core/digest/digest.h"
#include "net/hdfs/transfer/operation.h"
#include "server/data/testing/block_client.h"
#include "server/data/testing/staged_writes.h"
#include "server/data/testing/test_server.h"

// A data server stores what an append adds as an extent.
namespace jfs::data_server {
namespace {

using testing::HasSubstr;
using transfer::DigestType;
using transfer::WriteStage;

class ExtentsTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_EQ(server_.Serve(), absl::OkStatus());
    block_ = server_.NewBlock();
  }

  void Write(const std::string& data) {
    ASSERT_EQ(WriteNew(server_.data_port(), block_, data), absl::OkStatus());
    content_ = data;
    Locate();
  }
  transfer::WriteBlock Reopen() {
    server_.Reopen(&block_);
    return WriteRequest(block_, WriteStage::kAppend);
  }
  void Append(const std::string& data) {
    BlockWriting writing(server_.data_port(), Reopen());
    ASSERT_EQ(writing.Begin(), absl::OkStatus());
    ASSERT_EQ(writing.WriteAll(data, 4096), absl::OkStatus());
    ASSERT_EQ(writing.Finish(), absl::OkStatus());
    content_ += data;
    Locate();
  }
  void Truncate(uint64_t bytes) { content_.resize(block_.bytes = bytes); }
  void Locate() {
    block_.object = server_.masters().block(block_.id).block.object;
    block_.bytes = block_.object.bytes;
    block_.open = false;
  }

  // These return the answer or the error.
  std::string Read(uint64_t offset, uint64_t length) {
    DataClient client(server_.data_port());
    const auto data = ReadRange(ReadRequest(block_, offset, length), &client);
    return data.ok() ? *data : data.status().ToString();
  }
  std::string Checksum(DigestType type, uint64_t bytes, bool as_stored = false) {
    transfer::BlockChecksum request = ChecksumRequest(block_, bytes, type);
    request.as_stored = as_stored;
    const auto answer = DataClient(server_.data_port()).Begin(request);
    return answer.ok() ? answer->digest + answer->message : answer.status().ToString();
  }
  void ExpectChecksums(uint64_t bytes) {
    SCOPED_TRACE(bytes);
    const std::string_view part = std::string_view(content_).substr(0, bytes);
    EXPECT_EQ(Checksum(DigestType::kMd5, bytes), *Md5(blocks::SumsOf({}, part)));
    EXPECT_EQ(Checksum(DigestType::kComposite, bytes),
              blocks::SumsOf({.chunk_bytes = UINT32_MAX}, part));
  }
  std::string PathOf(const ns::Extent& extent) {
    return server_.ObjectPath(block_.id, block_.object.volume, extent.stamp);
  }

  TestServer server_;
  ClientBlock block_;
  std::string content_;
};

TEST_F(ExtentsTest, AnAppendNeedsOnlyTheLastChunkAndStoresWhatItAdds) {
  Write(RandomBytes(1'000'000, 1));
  const ns::Extent first = block_.object.last();
  FlipByte(PathOf(first), 500'000);  // so a copy of the block would fail
  Append(RandomBytes(1000, 2));
  FlipByte(PathOf(first), 500'000);
  EXPECT_THAT(block_.object.base, testing::ElementsAre(first));
  EXPECT_EQ(std::filesystem::file_size(PathOf(block_.object.last())),
            blocks::ObjectBytes(1'000'000 % 512 + 1000));
  EXPECT_TRUE(Read(0, content_.size()) == content_);
}

TEST_F(ExtentsTest, ReadsAndChecksumsCrossExtentsAndTruncations) {
  Write(RandomBytes(600'000, 1));
  for (const uint64_t bytes : {9000, 0, 3000, 1, 511, 1024, 700}) {
    if (bytes == 1024) Truncate(content_.size() - 2000);
    Append(RandomBytes(bytes, bytes));
    EXPECT_TRUE(Read(0, content_.size()) == content_);
    for (const ns::Extent& extent : block_.object.extents()) {
      for (const uint64_t at : {extent.start, extent.start + 1, extent.end - 1, extent.end}) {
        if (at == 0 || at > content_.size()) continue;
        EXPECT_TRUE(Read(at - 1, content_.size() - at + 1) == content_.substr(at - 1)) << at;
        ExpectChecksums(at);
      }
    }
  }
  EXPECT_GE(block_.object.base.size(), 2u);
}

TEST_F(ExtentsTest, AReaderOfAnOpenBlockGetsThePrefixFromTheStore) {
  Write(RandomBytes(5000, 1));
  BlockWriting writing(server_.data_port(), Reopen());
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Write("flushed"), absl::OkStatus());
  content_ += "flushed";
  EXPECT_EQ(std::filesystem::file_size(server_.ReplicaPath(block_)), 5007 - 4608);
  EXPECT_TRUE(Read(0, 5007) == content_);
  block_.object = {};  // as in the token of a writer
  EXPECT_TRUE(Read(0, 5007) == content_);
  ExpectChecksums(5003);
}

TEST_F(ExtentsTest, AReaderFollowsAMerge) {
  Write(RandomBytes(5000, 1));
  Append(RandomBytes(600, 2));
  const ClientBlock located = block_;
  while (block_.object.HasExtent(located.object.stamp)) Append(RandomBytes(600, 3));
  std::filesystem::remove(PathOf(located.object.last()));
  block_ = located;
  EXPECT_TRUE(Read(0, 5600) == content_.substr(0, 5600));
}

TEST_F(ExtentsTest, TheChecksumsOfAWholeBlockNeedNoStore) {
  Write(RandomBytes(5000, 1));
  std::filesystem::remove(PathOf(block_.object.last()));
  ExpectChecksums(5000);
  EXPECT_THAT(Checksum(DigestType::kMd5, 5000, /*as_stored=*/true), HasSubstr("is missing from"));
}

TEST_F(ExtentsTest, ABlockThatIsKnownToBeLostGetsNeitherAChecksumNorAnAppend) {
  Write(RandomBytes(5000, 1));
  Append("more");
  const ns::Extent first = block_.object.base.at(0);
  FlipByte(PathOf(first), 100);
  block_.object.lost = true;
  for (const DigestType type : {DigestType::kMd5, DigestType::kComposite})
    EXPECT_THAT(Checksum(type, 5004), HasSubstr(Concat(absl::Hex(first.stamp), " in file://")));
  EXPECT_THAT(MessageOf(BlockWriting(server_.data_port(), Reopen()).Begin()),
              HasSubstr("is corrupt"));
  // The mark outlasts a repair for a while.
  FlipByte(PathOf(first), 100);
  ExpectChecksums(5004);
  Append("again");
}

TEST_F(ExtentsTest, AnObjectThatIsSwappedAfterAReadIsNoticed) {
  // The footer of the small one comes with the checksums.
  for (const uint64_t bytes : {5000, 3'000'000}) {
    block_ = server_.NewBlock();
    Write(RandomBytes(bytes, 1));
    const std::string other = PathOf(block_.object.last());
    block_ = server_.NewBlock();
    Write(RandomBytes(bytes, 2));
    EXPECT_TRUE(Read(1000, 10) == content_.substr(1000, 10));
    std::filesystem::rename(other, PathOf(block_.object.last()));
    EXPECT_THAT(Read(1000, 10), HasSubstr("its footer is not that of"));
  }
}

TEST_F(ExtentsTest, OnlyATransferMayLeaveOutStoredBytes) {
  Write(RandomBytes(5000, 1));
  for (const auto& [stage, start] : {std::pair(WriteStage::kAppend, 512),
                                     {WriteStage::kTransferOpen, 100},
                                     {WriteStage::kTransferOpen, 5120}}) {
    transfer::WriteBlock request = Reopen();
    request.stage = stage;
    request.start = start;
    request.min_bytes = request.max_bytes = 6000;
    EXPECT_THAT(MessageOf(BlockWriting(server_.data_port(), request).Begin()),
                HasSubstr("cannot begin at byte"));
  }
}

}  // namespace
}  // namespace jfs::data_server
