#include "server/data/data_server.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/crc32c.h"
#include "core/digest/digest.h"
#include "server/data/testing/block_client.h"
#include "server/data/testing/data_client.h"
#include "server/data/testing/server_test.h"

// What clients write is stored, and they can read it.
namespace jfs::data_server {
namespace {

using testing::HasSubstr;
using transfer::DigestType;
using transfer::TransferStatus;
using transfer::WriteStage;

using DataServerTest = ServerTest;

// ---- Write ----

// The promise of a data server: when the last packet is acknowledged, the block is in the store,
// and the masters know it.
TEST_F(DataServerTest, BlocksOfAllSizesAreStoredWhenTheyAreAcknowledged) {
  for (const size_t size : {0, 1, 511, 512, 513, 1500, (3 << 20) + 1}) {
    SCOPED_TRACE(size);
    const std::string data = RandomBytes(size, size);
    ClientBlock block = NewBlock();
    BlockWriting writing(port(), WriteRequest(block, WriteStage::kCreate));
    ASSERT_EQ(writing.Begin(), absl::OkStatus());
    ASSERT_EQ(writing.WriteAll(data, 64512), absl::OkStatus());
    EXPECT_FALSE(server().masters().stored(block.id).has_value());
    ASSERT_EQ(writing.Send({.offset = size, .sequence = 1000, .last = true}, ""), absl::OkStatus());
    ASSERT_EQ(writing.AwaitAck(1000), absl::OkStatus());
    const auto stored = server().FindStored(block);
    ASSERT_TRUE(stored.ok()) << stored.status();
    EXPECT_TRUE(stored->data == data);
    EXPECT_EQ(stored->object.exists(), size > 0);

    if (size == 0) continue;
    block.object = stored->object;
    EXPECT_TRUE(Read(block, 0, size) == data);
  }
}

TEST_F(DataServerTest, TheLargestPacket) {
  const std::string data(31 << 19, 'x');
  const ClientBlock block = NewBlock();
  BlockWriting writing(port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  // With its checksums, it has almost 16 MiB.
  ASSERT_EQ(writing.Write(data), absl::OkStatus());
  ASSERT_EQ(writing.Finish(), absl::OkStatus());
  EXPECT_TRUE(Stored(block) == data);
}

// After a flush, Java sends the last chunk again from its beginning. Others go on inside of it.
TEST_F(DataServerTest, PartialChunks) {
  const std::string data = RandomBytes(2000, 1);
  struct Part {
    uint64_t begin, end;
  };
  for (const std::vector<Part>& parts : std::vector<std::vector<Part>>{
           {{0, 100}, {0, 600}, {512, 601}, {512, 2000}},
           {{0, 100}, {100, 512}, {512, 513}, {513, 1024}, {1024, 2000}},
           {{0, 512}, {0, 512}, {512, 1024}, {512, 1025}, {1024, 2000}},
           {{0, 1}, {1, 2}, {2, 3}, {3, 2000}},
       }) {
    const ClientBlock block = NewBlock();
    BlockWriting writing(port(), WriteRequest(block, WriteStage::kCreate));
    ASSERT_EQ(writing.Begin(), absl::OkStatus());
    for (const Part& part : parts) {
      const std::string_view bytes =
          std::string_view(data).substr(part.begin, part.end - part.begin);
      ASSERT_EQ(writing.WriteAt(part.begin, bytes), absl::OkStatus()) << part.begin;
      EXPECT_TRUE(Read(block, 0, part.end) == data.substr(0, part.end));
    }
    ASSERT_EQ(writing.Finish(), absl::OkStatus());
    EXPECT_TRUE(Stored(block) == data);
  }
}

TEST_F(DataServerTest, HeartbeatsAndSyncsAreAcknowledgedInOrder) {
  const ClientBlock block = NewBlock();
  BlockWriting writing(port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  // Some clients count from 1, and leave numbers out.
  ASSERT_EQ(writing.Send({.sequence = transfer::kHeartbeat}, ""), absl::OkStatus());
  ASSERT_EQ(writing.Send({.offset = 0, .sequence = 1, .sync = true}, "abc"), absl::OkStatus());
  ASSERT_EQ(writing.Send({.offset = 3, .sequence = 5, .sync = true}, ""), absl::OkStatus());
  ASSERT_EQ(writing.Send({.sequence = transfer::kHeartbeat}, ""), absl::OkStatus());
  ASSERT_EQ(writing.Send({.offset = 3, .sequence = 6}, "def"), absl::OkStatus());
  ASSERT_EQ(writing.Send({.offset = 6, .sequence = 7, .last = true, .sync = true}, ""),
            absl::OkStatus());
  for (const int64_t sequence : {-1, 1, 5, -1, 6, 7}) {
    EXPECT_EQ(writing.AwaitAck(sequence), absl::OkStatus());
  }
  EXPECT_EQ(Stored(block), "abcdef");
}

// The store has CRC-32C of 512 bytes, whatever the writer computes.
TEST_F(DataServerTest, OtherFormatsOfChecksums) {
  const std::string data = RandomBytes(5000, 1);
  for (const blocks::SumFormat& format :
       std::vector<blocks::SumFormat>{{blocks::SumType::kCrc32c, 4096},
                                      {blocks::SumType::kCrc32c, 1},
                                      {blocks::SumType::kCrc32, 512},
                                      {blocks::SumType::kNone, 512}}) {
    const ClientBlock block = NewBlock();
    transfer::WriteBlock request = WriteRequest(block, WriteStage::kCreate);
    request.checksum = format;
    BlockWriting writing(port(), request);
    ASSERT_EQ(writing.Begin(), absl::OkStatus());
    const std::string sums = blocks::SumsOf(format, data);
    std::string packet;
    transfer::AppendPacketHeader({.checksum_bytes = static_cast<uint32_t>(sums.size()),
                                  .data_bytes = static_cast<uint32_t>(data.size())},
                                 &packet);
    ASSERT_EQ(writing.connection().Send(packet + sums + data), absl::OkStatus());
    ASSERT_EQ(writing.AwaitAck(0), absl::OkStatus());
    ASSERT_EQ(writing.Send({.offset = data.size(), .sequence = 1, .last = true}, ""),
              absl::OkStatus());
    ASSERT_EQ(writing.AwaitAck(1), absl::OkStatus());
    EXPECT_TRUE(Stored(block) == data);
  }
}

// ---- Read ----

// One connection is used for all reads, as Java does it.
TEST_F(DataServerTest, EveryRange) {
  const std::string small = RandomBytes(24, 1);
  const ClientBlock small_block = Write(small);
  DataClient client(port());
  for (size_t begin = 0; begin < small.size(); ++begin) {
    for (size_t end = begin + 1; end <= small.size(); ++end) {
      const auto got = ReadRange(ReadRequest(small_block, begin, end - begin), &client);
      ASSERT_TRUE(got.ok()) << got.status() << " " << begin << " to " << end;
      ASSERT_EQ(*got, small.substr(begin, end - begin)) << begin << " to " << end;
    }
  }
  const std::string data = RandomBytes(1300, 2);
  const ClientBlock block = Write(data);
  const std::vector<size_t> places = {0,   1,    2,    300,  510,  511,  512, 513,
                                      514, 1023, 1024, 1025, 1298, 1299, 1300};
  for (const size_t begin : places) {
    for (const size_t end : places) {
      if (begin >= end) continue;
      const auto got = ReadRange(ReadRequest(block, begin, end - begin), &client);
      ASSERT_TRUE(got.ok()) << got.status() << " " << begin << " to " << end;
      ASSERT_TRUE(*got == data.substr(begin, end - begin)) << begin << " to " << end;
    }
  }
}

TEST_F(DataServerTest, RangesOfALargeBlock) {
  const std::string data = RandomBytes((3 << 20) + 1, 3);
  const ClientBlock block = Write(data);
  for (const uint64_t begin : {0, 700, (1 << 20) - 1, 1 << 20, 3 << 20}) {
    EXPECT_TRUE(Read(block, begin, data.size() - begin) == data.substr(begin)) << begin;
    const uint64_t length = std::min<uint64_t>(100, data.size() - begin);
    EXPECT_TRUE(Read(block, begin, length) == data.substr(begin, length)) << begin;
  }
}

TEST_F(DataServerTest, ReadsWithoutChecksums) {
  const std::string data = RandomBytes(1300, 2);
  const ClientBlock block = Write(data);
  transfer::ReadBlock request = ReadRequest(block, 100, 1100);
  request.send_checksums = false;
  DataClient client(port());
  const auto got = ReadRange(request, &client);
  ASSERT_TRUE(got.ok()) << got.status();
  EXPECT_TRUE(*got == data.substr(100, 1100));
}

TEST_F(DataServerTest, AnEmptyRangeEndsAtOnce) {
  const ClientBlock block = Write("some bytes");
  for (const uint64_t offset : {0, 3, 10}) EXPECT_EQ(Read(block, offset, 0), "");
}

// Some clients close when they have what they want.
TEST_F(DataServerTest, ClientsMayStopInTheMiddle) {
  const ClientBlock block = Write(RandomBytes(3 << 20, 3));
  for (int i = 0; i < 3; ++i) {
    DataClient client(port());
    const auto answer = client.Begin(ReadRequest(block, 0, 3 << 20));
    ASSERT_TRUE(answer.ok()) << answer.status();
    EXPECT_TRUE(client.ReadPacket(answer->checksum).ok());
  }
  EXPECT_EQ(Read(block, 0, 10).size(), 10u);
}

TEST_F(DataServerTest, ATruncatedBlockIsShorterThanItsObject) {
  const std::string data = RandomBytes(1300, 2);
  ClientBlock block = Write(data);
  block.bytes = 700;
  EXPECT_TRUE(Read(block, 0, 700) == data.substr(0, 700));
  EXPECT_TRUE(Read(block, 600, 100) == data.substr(600, 100));
}

// ---- Checksums ----

TEST_F(DataServerTest, ChecksumsOfABlockAndOfItsBeginning) {
  const std::string data = RandomBytes(1300, 2);
  const ClientBlock block = Write(data);
  for (const size_t size : {1, 512, 700, 1024, 1299, 1300}) {
    SCOPED_TRACE(size);
    const std::string part = data.substr(0, size);
    DataClient client(port());
    const auto md5 = client.Begin(ChecksumRequest(block, size, DigestType::kMd5));
    ASSERT_TRUE(md5.ok()) << md5.status();
    EXPECT_EQ(md5->status, TransferStatus::kSuccess) << md5->message;
    EXPECT_EQ(md5->digest, *Md5(blocks::SumsOf({}, part)));
    EXPECT_EQ(md5->checksum, blocks::SumFormat{});
    EXPECT_EQ(md5->chunks, blocks::ChunksOf(size));
    EXPECT_TRUE(client.ReadToEnd().ok());

    DataClient second(port());
    const auto composite = second.Begin(ChecksumRequest(block, size, DigestType::kComposite));
    ASSERT_TRUE(composite.ok()) << composite.status();
    EXPECT_EQ(composite->digest_type, DigestType::kComposite);
    EXPECT_EQ(composite->digest, blocks::SumsOf({.chunk_bytes = 4096}, part));
  }
}

// HDFS answers with what there is.
TEST_F(DataServerTest, ChecksumOfMoreThanThereIs) {
  const ClientBlock block = Write("some bytes");
  for (const uint64_t length : {uint64_t{11}, uint64_t{1} << 41, UINT64_MAX}) {
    DataClient client(port());
    const auto answer = client.Begin(ChecksumRequest(block, length, DigestType::kMd5));
    ASSERT_TRUE(answer.ok()) << answer.status();
    EXPECT_EQ(answer->digest, *Md5(blocks::SumsOf({}, "some bytes")));
  }
}

}  // namespace
}  // namespace jfs::data_server
