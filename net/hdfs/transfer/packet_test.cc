#include "net/hdfs/transfer/packet.h"

#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/escaping.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "net/hdfs/proto/data_transfer.pb.h"
#include "net/hdfs/transfer/messages.h"

namespace jfs::transfer {
namespace {

using testing::HasSubstr;

std::string Hex(const std::string& text) { return absl::BytesToHexString(text); }

struct Example {
  const char* hex;
  PacketHeader header;
};

// Headers that Java clients and a DataNode sent.
const Example kExamples[] = {
    {"00000208001909000200000000000011010000000000000018002500020000",
     {.offset = 512, .sequence = 1, .checksum_bytes = 4, .data_bytes = 512}},
    {"00000404001909000000000000000011000000000000000018002500040000", {.data_bytes = 1024}},
    {"00000004001909dc0500000000000011030000000000000018012500000000",
     {.offset = 1500, .sequence = 3, .last = true}},
    {"00000004001909000000000000000011ffffffffffffffff18002500000000", {.sequence = kHeartbeat}},
    {"0000007e001b090002000000000000110200000000000000180025760000002801",
     {.offset = 512, .sequence = 2, .sync = true, .checksum_bytes = 4, .data_bytes = 118}},
};

TEST(PacketHeader, BothWays) {
  for (const Example& example : kExamples) {
    SCOPED_TRACE(example.hex);
    std::string bytes;
    AppendPacketHeader(example.header, &bytes);
    EXPECT_EQ(Hex(bytes), example.hex);
    bytes += "data";
    std::string_view in = bytes;
    PacketHeader got;
    const absl::StatusOr<bool> taken = TakePacketHeader(&in, blocks::SumFormat(), &got);
    ASSERT_TRUE(taken.ok()) << taken.status();
    EXPECT_TRUE(*taken);
    EXPECT_TRUE(got == example.header);
    EXPECT_EQ(in, "data");
  }
}

TEST(PacketHeader, NeedsAllItsBytes) {
  for (const Example& example : kExamples) {
    const std::string bytes = absl::HexStringToBytes(example.hex);
    for (size_t size = 0; size < bytes.size(); ++size) {
      // With AddressSanitizer, a read beyond the end of this vector fails.
      const std::vector<char> part(bytes.begin(), bytes.begin() + static_cast<ptrdiff_t>(size));
      std::string_view in(part.data(), part.size());
      PacketHeader got;
      const absl::StatusOr<bool> taken = TakePacketHeader(&in, blocks::SumFormat(), &got);
      ASSERT_TRUE(taken.ok()) << taken.status();
      EXPECT_FALSE(*taken);
      EXPECT_EQ(in.size(), size);
    }
  }
}

// What a header says, without any check.
struct Raw {
  const char* name;
  const char* message;  // a part of the error
  int32_t packet_bytes = 520;
  int64_t offset = 0, sequence = 0;
  bool last = false;
  int32_t data_bytes = 512;
};

std::string Encode(const Raw& raw) {
  ::hadoop::hdfs::PacketHeaderProto message;
  message.set_offsetinblock(raw.offset);
  message.set_seqno(raw.sequence);
  message.set_lastpacketinblock(raw.last);
  message.set_datalen(raw.data_bytes);
  std::string bytes;
  Encoder encoder(&bytes);
  encoder.U32(static_cast<uint32_t>(raw.packet_bytes));
  encoder.U16(static_cast<uint16_t>(message.ByteSizeLong()));
  return bytes + message.SerializeAsString();
}

absl::StatusOr<bool> Take(std::string_view bytes, const blocks::SumFormat& checksum = {}) {
  PacketHeader header;
  return TakePacketHeader(&bytes, checksum, &header);
}

TEST(PacketHeader, WhatIsRefused) {
  constexpr int64_t kMax = std::numeric_limits<int64_t>::max();
  const Raw cases[] = {
      {"PacketWithoutItsOwnLength", "a packet of 3 bytes", 3},
      {"NegativePacket", "a packet of -1 bytes", -1},
      {"PacketAboveTheLimit", "a packet of 16777192 bytes", kMaxPacketBytes - 24},
      {"NegativeData", "-1 of data", 520, 0, 0, false, -1},
      {"MoreDataThanPacket", "517 of data", 520, 0, 0, false, 517},
      {"NegativeOffset", "offset -1", 520, -1},
      {"OffsetThatOverflows", "offset 9223372036854775300", 520, kMax - 507},
      {"NumberOfARestart", "the number -2", 520, 0, -2},
      {"HeartbeatWithData", "the number -1", 520, 0, -1},
      {"HeartbeatAtTheEnd", "the number -1", 4, 0, -1, true, 0},
      {"LastWithData", "last packet has 512 bytes", 520, 0, 0, true},
      {"ChecksumTooMany", "8 bytes of checksums instead of 4", 524},
      {"ChecksumMissing", "4 bytes of checksums instead of 8", 521, 0, 0, false, 513},
      {"ChecksumsWithoutData", "4 bytes of checksums instead of 0", 8, 0, 0, false, 0},
  };
  for (const Raw& raw : cases) {
    SCOPED_TRACE(raw.name);
    const absl::StatusOr<bool> taken = Take(Encode(raw));
    EXPECT_EQ(taken.status().code(), absl::StatusCode::kInvalidArgument);
    EXPECT_THAT(MessageOf(taken.status()), HasSubstr(raw.message));
  }
  EXPECT_TRUE(Take(Encode({"", ""})).value());
  EXPECT_FALSE(Take(Encode({"", ""}), {.type = blocks::SumType::kNone}).ok());

  // Wrong lengths are refused before the header has come.
  EXPECT_FALSE(Take(std::string("\x00\x00\x00\x04\xff\xff", 6)).ok());
  EXPECT_FALSE(Take("\xff\xff\xff\xff\x10\x10").ok());
  // A field is missing.
  EXPECT_FALSE(Take(std::string("\x00\x00\x00\x04\x00\x02\x18\x01", 8)).ok());
}

TEST(PacketHeader, LargestPacket) {
  const blocks::SumFormat none{.type = blocks::SumType::kNone};
  std::string bytes;
  AppendPacketHeader({.data_bytes = kMaxPacketBytes - 4 - 25}, &bytes);
  EXPECT_TRUE(Take(bytes, none).value());
}

TEST(PacketHeader, ClientsMayLeaveChecksumsOut) {
  std::string bytes;
  AppendPacketHeader({.data_bytes = 1000}, &bytes);
  EXPECT_TRUE(Take(bytes).value());
}

TEST(Checksum, OneForEachBegunChunk) {
  EXPECT_EQ(blocks::SumFormat().SizeFor(0), 0u);
  EXPECT_EQ(blocks::SumFormat().SizeFor(1), 4u);
  EXPECT_EQ(blocks::SumFormat().SizeFor(512), 4u);
  EXPECT_EQ(blocks::SumFormat().SizeFor(513), 8u);
  EXPECT_EQ((blocks::SumFormat{.chunk_bytes = 1}).SizeFor(~0u), uint64_t{~0u} * 4);
  EXPECT_EQ((blocks::SumFormat{.type = blocks::SumType::kNone}).SizeFor(513), 0u);
}

}  // namespace
}  // namespace jfs::transfer
