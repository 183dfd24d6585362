#include "core/blocks/open_block.h"

#include <optional>
#include <string>
#include <string_view>

#include "gtest/gtest.h"

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/crc32c.h"
#include "core/base/random.h"
#include "core/blocks/local_block.h"

namespace jfs::blocks {
namespace {

std::string RandomBytes(size_t size, Random* random) {
  std::string bytes(size, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random->Below(256));
  return bytes;
}

// A block, and its two local files as a data server writes them.
struct Local {
  OpenBlock block;
  std::string data, sums;

  PacketError Add(uint64_t offset, std::string_view bytes, const SumFormat& format = {}) {
    const std::string packet_sums = SumsOf(format, bytes);
    const uint64_t at = block.bytes;
    Addition addition;
    const PacketError error = AddPacket(
        format, {.offset = offset, .data = bytes, .sums = packet_sums}, &block, &addition);
    if (addition.data.empty()) return error;
    data.replace(at, std::string::npos, addition.data);
    sums.replace(addition.first_chunk * kSumBytes, std::string::npos, addition.sums);
    return error;
  }
};

TEST(PacketTest, SumsAreThoseOfEachChunk) {
  const std::string data(600, 'x');
  const std::string sums = SumsOf({}, data);
  EXPECT_EQ(sums.size(), 8u);
  EXPECT_TRUE(HasRightSums({}, {.data = data, .sums = sums}));
  EXPECT_FALSE(HasRightSums({}, {.data = data, .sums = std::string_view(sums).substr(0, 4)}));
  EXPECT_FALSE(HasRightSums({}, {.data = data, .sums = SumsOf({SumType::kCrc32}, data)}));
  EXPECT_FALSE(HasRightSums({}, {.data = std::string(600, 'y'), .sums = sums}));
  EXPECT_FALSE(HasRightSums({}, {.data = data}));
  EXPECT_TRUE(HasRightSums({SumType::kNone}, {.data = data}));
  EXPECT_TRUE(HasRightSums({}, {}));
}

TEST(PacketTest, ACutChunkGetsANewSum) {
  Random random(5);
  const std::string whole = RandomBytes(1200, &random);
  const std::string sums = SumsOf({}, whole);
  for (const uint64_t bytes : {1u, 512u, 600u, 1024u, 1100u, 1200u}) {
    std::string data = whole, cut = sums;
    EXPECT_TRUE(CutData(bytes, &data, &cut));
    EXPECT_EQ(data, whole.substr(0, bytes));
    EXPECT_EQ(cut, SumsOf({}, data)) << bytes;
  }
  std::string corrupt = whole, cut = sums;
  corrupt[1023] ^= 1;
  EXPECT_FALSE(CutData(600, &corrupt, &cut)) << "a new checksum would hide the corruption";
}

// What is stored depends only on the bytes, not on the packets that brought them.
TEST(OpenBlockTest, CutsIntoPacketsDoNotMatter) {
  Random random(1);
  for (int round = 0; round < 300; ++round) {
    const size_t size = random.Below(2000);
    const std::string data = RandomBytes(size, &random);
    Local local;
    while (local.block.bytes < size) {
      // Writers may send some bytes again, and with another format of checksums.
      const uint64_t again = random.Below(3) == 0 ? random.Below(local.block.bytes + 1) : 0;
      const uint64_t offset = local.block.bytes - again;
      const SumFormat format{random.Chance(1, 2) ? SumType::kCrc32 : SumType::kCrc32c,
                             static_cast<uint32_t>(random.Between(1, 700))};
      const uint64_t length = random.Between(1, 900);
      ASSERT_EQ(local.Add(offset, std::string_view(data).substr(offset, length), format),
                PacketError::kNone);
    }
    EXPECT_EQ(local.data, data);
    EXPECT_EQ(local.sums, SumsOf({}, data));
    const Footer expected{{0, 9}, size, Crc32c(data), Crc32c(local.sums)};
    EXPECT_EQ(FooterOf(local.block, 9), expected) << size;
  }
}

TEST(OpenBlockTest, AWrongPacketChangesNothing) {
  Local local;
  ASSERT_EQ(local.Add(0, "some bytes"), PacketError::kNone);
  const OpenBlock before = local.block;
  EXPECT_EQ(local.Add(11, "after a gap"), PacketError::kGap);
  Addition addition;
  EXPECT_EQ(AddPacket({}, {.offset = 10, .data = "x", .sums = "wrng"}, &local.block, &addition),
            PacketError::kWrongSums);
  EXPECT_EQ(local.block, before);
  EXPECT_TRUE(addition.data.empty());

  OpenBlock huge{.bytes = kMaxBlockBytes};
  EXPECT_EQ(AddPacket({SumType::kNone}, {.offset = kMaxBlockBytes, .data = "x"}, &huge, &addition),
            PacketError::kTooLarge);
}

TEST(OpenBlockTest, HowAWriterBegins) {
  using Kind = WritePlan::Kind;
  const OpenBlock replica{.generation_stamp = 5, .bytes = 10}, stale{.generation_stamp = 4};
  const OpenBlock newer{.generation_stamp = 7, .bytes = 10};
  const ns::BlockState stored{.block = {1, 5, 10, {1, 2, 10}}, .open = true};
  // A later append has this stamp. Without a pipeline, it is from the writer's own last attempt.
  const ns::BlockState reopened{.block = {1, 6, 10, {1, 2, 10}}, .open = true, .writers = "s"};
  const ns::BlockState ended{.block = reopened.block, .open = true};
  const ns::BlockState recovering{.open = true, .recovering = true};
  struct Case {
    WriteStage stage;
    uint64_t min_bytes;
    const OpenBlock* replica;
    const ns::BlockState* known;
    Kind expected;
  };
  const Case cases[] = {
      {WriteStage::kCreate, 0, nullptr, nullptr, Kind::kStart},
      {WriteStage::kCreate, 0, &replica, nullptr, Kind::kRefuse},
      {WriteStage::kCreate, 0, nullptr, &stored, Kind::kRefuse},
      {WriteStage::kCreate, 0, nullptr, &recovering, Kind::kRefuse},
      {WriteStage::kTransfer, 10, &stale, &stored, Kind::kStart},
      {WriteStage::kAppend, 10, &stale, &stored, Kind::kCopy},
      {WriteStage::kAppend, 9, nullptr, &stored, Kind::kRefuse},
      {WriteStage::kAppend, 10, nullptr, &reopened, Kind::kRefuse},
      {WriteStage::kCloseRecovery, 10, nullptr, &ended, Kind::kConfirm},
      {WriteStage::kStreamingRecovery, 9, &replica, nullptr, Kind::kContinue},
      {WriteStage::kStreamingRecovery, 11, &replica, nullptr, Kind::kRefuse},
      {WriteStage::kStreamingRecovery, 10, &newer, nullptr, Kind::kRefuse},
      {WriteStage::kStreamingRecovery, 0, &stale, nullptr, Kind::kRefuse},
      {WriteStage::kCloseRecovery, 10, &replica, nullptr, Kind::kFinish},
      {WriteStage::kCloseRecovery, 10, nullptr, &stored, Kind::kConfirm},
      {WriteStage::kCloseRecovery, 11, nullptr, &stored, Kind::kRefuse},
  };
  for (const Case& one : cases) {
    const WritePlan plan =
        PlanWrite({one.stage, 1, 5, 6, one.min_bytes, 20}, one.replica, one.known);
    EXPECT_EQ(plan.kind, one.expected) << "case " << &one - cases << ": " << plan.reason;
  }
}

// ---- After a restart ----

// Checks the local files as a data server does. `header` is that of the file with the checksums.
OpenBlock Check(const std::string& header, const Local& local) {
  std::optional<LocalBlockCheck> check = LocalBlockCheck::Begin(header);
  CHECK(check.has_value());
  Decoder sums(local.sums);
  for (size_t at = 0; at < local.data.size(); at += kChunkBytes) {
    const uint32_t sum = sums.U32();
    if (!sums.ok()) break;
    if (!check->Add(std::string_view(local.data).substr(at, kChunkBytes), sum)) break;
  }
  return check->block();
}

TEST(LocalBlockTest, ReadsBackAHeader) {
  const OpenBlock block{.file_id = 16386, .id = 1073741825, .generation_stamp = 1001};
  std::string header = EncodeLocalId(block);
  ASSERT_EQ(header.size(), kLocalIdBytes);
  header.resize(kLocalHeaderBytes);
  ASSERT_TRUE(LocalBlockCheck::Begin(header).has_value());
  EXPECT_EQ(LocalBlockCheck::Begin(header)->block(), block);
  for (size_t i = 0; i < kLocalIdBytes; ++i) {
    std::string corrupt = header;
    corrupt[i] = static_cast<char>(corrupt[i] ^ 0x80);
    EXPECT_FALSE(LocalBlockCheck::Begin(corrupt).has_value()) << "byte " << i;
  }
  EXPECT_FALSE(LocalBlockCheck::Begin(header.substr(1)).has_value());
}

// After a loss of power, the disk may have any part of what came after the last sync. The checksum
// of the last chunk changes in its place, so it may be newer than the bytes.
TEST(LocalBlockTest, FindsAllThatWasSynced) {
  Random random(2);
  for (int round = 0; round < 300; ++round) {
    const std::string data = RandomBytes(random.Between(1, 2000), &random);
    Local local;
    std::string header = EncodeLocalId(local.block);
    header.resize(kLocalHeaderBytes);
    uint64_t synced = 0;
    for (uint64_t syncs = random.Below(4); syncs > 0; --syncs) {
      const uint64_t until = random.Between(synced, data.size());
      if (until > synced) {
        ASSERT_EQ(local.Add(synced, std::string_view(data).substr(synced, until - synced)),
                  PacketError::kNone);
      }
      synced = until;
      header.replace(SyncMarkOffset(local.block), kSyncMarkBytes, EncodeSyncMark(local.block));
      local.block.second_mark_next = !local.block.second_mark_next;
    }
    const std::string durable_sums = local.sums;
    if (synced < data.size()) {
      ASSERT_EQ(local.Add(synced, std::string_view(data).substr(synced)), PacketError::kNone);
    }
    // The next sync was interrupted.
    if (random.Chance(1, 3)) {
      const size_t written = random.Below(kSyncMarkBytes);
      header.replace(SyncMarkOffset(local.block), written,
                     EncodeSyncMark(local.block).substr(0, written));
    }
    local.data.resize(random.Between(synced, data.size()));
    if (random.Chance(1, 2)) local.sums = durable_sums;

    const OpenBlock found = Check(header, local);
    EXPECT_GE(found.bytes, synced);
    ASSERT_LE(found.bytes, local.data.size());
    // What is found is a beginning of the block, with its checksums.
    EXPECT_EQ(FooterOf(found, 1), (Footer{{0, 1},
                                          found.bytes,
                                          Crc32c(data.substr(0, found.bytes)),
                                          Crc32c(SumsOf({}, data.substr(0, found.bytes)))}));
    const Addition last = LastSumOf(found);
    local.sums.replace(last.first_chunk * kSumBytes, last.sums.size(), last.sums);
    EXPECT_EQ(local.sums.substr(0, ChunksOf(found.bytes) * kSumBytes),
              SumsOf({}, data.substr(0, found.bytes)));
  }
}

}  // namespace
}  // namespace jfs::blocks
