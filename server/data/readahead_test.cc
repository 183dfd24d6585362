#include "core/data_node/pipeline/readahead.h"

#include <algorithm>
#include <future>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "gtest/gtest.h"

#include "core/base/status_macros.h"
#include "core/data_node/pipeline/block_reader.h"
#include "core/data_node/store/trailer_cache.h"
#include "server/data/testing/block_client.h"
#include "server/data/testing/local_node.h"
#include "server/data/testing/staged_writes.h"
#include "server/data/testing/test_server.h"
#include "storage/s3/testing/fake_s3.h"

// What cold reads cost in requests to a bucket, and in its bytes.
namespace jfs::data_server {
namespace {

using blocks::BlockReader;
using storage::FakeS3;

constexpr uint64_t kPacket = 256 << 10, kMiB = 1 << 20;

// One server writes a block, and another one, which has no cache, reads it.
class ReadaheadTest : public testing::Test, public blocks::StreamingClient {
 protected:
  ReadaheadTest() {
    writer_.UseBucket(service_.endpoint(), FakeS3::credentials());
    EXPECT_EQ(writer_.Serve(), absl::OkStatus());
    const ClientBlock block = writer_.NewBlock();
    EXPECT_EQ(WriteNew(writer_.data_port(), block, data_), absl::OkStatus());
    const ns::Object object = writer_.masters().stored(block.id).value().object;
    known_ = {.file_id = block.file_id, .block = {block.id, 0, object.bytes, object}};
    path_ = "/bucket/dir/" + writer_.ObjectName(block.id, object.volume, object.stamp);
    writer_.Stop();
    // A full window has 8 MiB, and a client's step 64 KiB.
    node_.emplace(writer_.masters(), writer_.config().namespaces,
                  blocks::DataNodeOptions{.cache = {.readahead_bytes = 8 * kMiB}});
    EXPECT_EQ(node_->volumes().Refresh(), absl::OkStatus());
  }

  uint64_t id() const override { return client_; }
  bool has_sought() const override { return begin_ > 0; }
  void LimitBuffering() override {}
  bool AwaitHangUp(Duration) override { return satisfied_; }

  struct Cost {
    size_t requests = 0;
    uint64_t bytes = 0;
  };
  // Reads as a server does for a positioned read, or for a stream. It ends only when a stream's
  // client is noticed to have left, which it does after `bytes`.
  absl::StatusOr<Cost> Read(uint64_t begin, uint64_t bytes, bool positioned) {
    const Cost before{service_.Requests().size(), service_.RangeBytes()};
    BlockReader reader = BlockReader::OfStored(node_->context(), known_).value();
    const uint64_t end = positioned ? begin + bytes : data_.size(), packet = kPacket / 4;
    begin_ = begin;
    reader.Expect(begin, end, positioned, this);
    for (uint64_t at = begin; at < end; at += packet) {
      satisfied_ = at >= begin + bytes;
      BlockReader::Piece piece;
      const absl::Status read = reader.Read(at, std::min(end, at + packet), &piece);
      if (satisfied_ && absl::IsUnavailable(read)) break;
      JFS_RETURN_IF_ERROR(read);
      JFS_RETURN_IF_ERROR(reader.Verify(at, piece));
      EXPECT_TRUE(piece.data == std::string_view(data_).substr(at, piece.data.size()));
    }
    return Cost{service_.Requests().size() - before.requests, service_.RangeBytes() - before.bytes};
  }
  blocks::StoredObject Object() {
    return BlockReader::OfStored(node_->context(), known_).value().parts().front().stored;
  }
  void FlipBit(uint64_t offset) {
    std::string object = service_.Objects().at(path_);
    object[offset] ^= 1;
    service_.Put(path_, object);
  }

  const std::string data_ = RandomBytes(12 * kMiB, 1);
  FakeS3 service_;
  TestServer writer_;
  std::optional<LocalNode> node_;
  ns::BlockState known_;
  std::string path_;
  uint64_t client_ = 1, begin_ = 0;
  bool satisfied_ = false;
};

TEST_F(ReadaheadTest, AColumnChunkCostsLittleMoreThanItsBytes) {
  constexpr uint64_t kChunk = 900 << 10;
  const Cost first = Read(kMiB, kChunk, /*positioned=*/false).value();
  EXPECT_LT(first.bytes, kChunk * 3 / 2);
  const Cost second = Read(4 * kMiB, kChunk, /*positioned=*/false).value();
  EXPECT_LT(second.bytes, kChunk * 3 / 2);
  EXPECT_LT(second.requests, first.requests * 2 / 3) << "it knows the length by now";
  ASSERT_TRUE(Read(7 * kMiB, kChunk / 2, /*positioned=*/false).ok());
  EXPECT_LT(Read(9 * kMiB, kChunk / 2, /*positioned=*/false).value().bytes, kChunk * 3 / 4);
}

TEST_F(ReadaheadTest, AScanAfterASeekGetsEachByteOnce) {
  const Cost cost = Read(kMiB, 11 * kMiB, /*positioned=*/false).value();
  EXPECT_LT(cost.bytes, 11 * kMiB + kPacket);
  EXPECT_LT(cost.requests, 50u);
}

TEST_F(ReadaheadTest, AClientsLastChunkStandsForTheFirstOneOfAnotherFile) {
  constexpr uint64_t kChunk = 600 << 10;
  const Cost first = Read(kMiB, kChunk, /*positioned=*/false).value();
  ++known_.file_id;
  const Cost second = Read(4 * kMiB, kChunk, /*positioned=*/false).value();
  EXPECT_LT(second.requests, first.requests);
  EXPECT_LT(second.bytes, kChunk * 3 / 2);
  ++known_.file_id;
  client_ = 2;
  EXPECT_LT(Read(7 * kMiB, 1, /*positioned=*/false).value().bytes, kPacket);
}

TEST_F(ReadaheadTest, AClientThatScansBeginsItsNextFileWithAWindow) {
  const auto bytes_for_a_packet = [this] {
    ++known_.file_id;
    const uint64_t before = service_.RangeBytes();
    BlockReader reader = BlockReader::OfStored(node_->context(), known_).value();
    reader.Expect(0, data_.size(), /*certain=*/false, this);
    BlockReader::Piece piece;
    EXPECT_EQ(reader.Read(0, kPacket, &piece), absl::OkStatus());
    node_->context().fetcher->Settle(Object().key());
    return service_.RangeBytes() - before;
  };
  ASSERT_TRUE(Read(0, data_.size(), /*positioned=*/false).ok());
  EXPECT_GT(bytes_for_a_packet(), kMiB);
  EXPECT_LT(bytes_for_a_packet(), 2 * kPacket) << "it has not read the last one to the end";
}

TEST_F(ReadaheadTest, AShortReadAfterAScanFetchesNoWholeWindow) {
  ASSERT_TRUE(Read(kMiB, 11 * kMiB, /*positioned=*/false).ok());
  EXPECT_LT(Read(kMiB, 1, /*positioned=*/false).value().bytes, kMiB + kPacket);
}

TEST_F(ReadaheadTest, FurtherRangesCostOneRequestEach) {
  EXPECT_LT(Read(0, 4096, /*positioned=*/true).value().bytes, kPacket / 2);
  for (uint64_t i = 1; i <= 2; ++i) ASSERT_TRUE(Read(i * kMiB, 4096, /*positioned=*/true).ok());
  for (uint64_t i = 3; i < 12; ++i)
    EXPECT_EQ(Read(i * kMiB, 4096, /*positioned=*/true).value().requests, 1u);
}

TEST_F(ReadaheadTest, RandomReadsOfTooManyObjectsDoNotKeepFetchingAllChecksums) {
  blocks::TrailerCache cache(node_->context().env, 33 * kMiB);
  blocks::StoredObject stored = Object();
  stored.extent.end = 128 * kMiB;
  std::set<std::shared_ptr<blocks::SharedSums>> fetched;
  for (int read = 0; read < 2000; ++read) {
    stored.block = read % 64;
    fetched.insert(cache.Find(stored));
  }
  EXPECT_GT(fetched.size(), 30u);
  EXPECT_LT(fetched.size(), 64u);
}

TEST_F(ReadaheadTest, NoReaderWaitsForTheChecksumsThatAnotherOneFetches) {
  for (uint64_t i = 1; i <= 2; ++i) ASSERT_TRUE(Read(i * kMiB, 4096, /*positioned=*/true).ok());
  const size_t before = service_.Requests().size();
  service_.Inject(FakeS3::Fault::kSilence, "GET /bucket/dir", 2);
  auto slow = std::async([this] { return Read(3 * kMiB, 4096, /*positioned=*/true).status(); });
  while (service_.Requests().size() < before + 2) slow.wait_for(std::chrono::milliseconds(1));
  const bool shared = node_->context().fetcher->trailers().Find(Object()) != nullptr;
  const bool repeated = service_.Requests().size() > before + 2;
  EXPECT_TRUE(!shared || repeated);
  EXPECT_EQ(slow.get(), absl::OkStatus());
}

TEST_F(ReadaheadTest, ACorruptChecksumCostsOnlyItsChunkAndIsNotKept) {
  const uint64_t sum = data_.size() + 5 * kMiB / blocks::kChunkBytes * blocks::kSumBytes;
  FlipBit(sum);
  for (uint64_t i = 0; i < 12; ++i)
    EXPECT_EQ(Read(i * kMiB, 4096, /*positioned=*/true).ok(), i != 5) << i;
  FlipBit(sum);
  EXPECT_EQ(Read(5 * kMiB, 4096, /*positioned=*/true).status(), absl::OkStatus());
}

}  // namespace
}  // namespace jfs::data_server
