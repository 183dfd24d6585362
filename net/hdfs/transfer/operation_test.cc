#include "net/hdfs/transfer/operation.h"

#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/strings/escaping.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "net/hdfs/delimited.h"
#include "net/hdfs/proto/data_transfer.pb.h"
#include "net/hdfs/transfer/messages.h"

namespace jfs::transfer {
namespace {

using ::hadoop::hdfs::OpWriteBlockProto;
using testing::HasSubstr;

constexpr char kReadBegin[] = "\x00\x1c\x51", kChecksumBegin[] = "\x00\x1c\x55";

std::string Begin(const char (&bytes)[4]) { return std::string(bytes, 3); }

Target TargetAt(const std::string& address, uint32_t port) {
  ::hadoop::hdfs::DatanodeInfoProto info;
  info.mutable_id()->set_ipaddr(address);
  info.mutable_id()->set_hostname("emr-worker-1");
  info.mutable_id()->set_datanodeuuid("uuid");
  info.mutable_id()->set_xferport(port);
  info.mutable_id()->set_infoport(0);
  info.mutable_id()->set_ipcport(6102);
  return {.address = Concat(address, ":", port), .info = info.SerializeAsString()};
}

std::vector<Operation> Examples() {
  const Block block{.pool = "BP-1", .id = 1073741825, .generation_stamp = 1001};
  return {
      WriteBlock{.block = block, .client_name = "DFSClient_1", .forwarded = true},
      WriteBlock{.block = block,
                 .client_name = "DFSClient_1",
                 .token = std::string("\0\xff", 2),
                 .stage = WriteStage::kStreamingRecovery,
                 .min_bytes = 512,
                 .max_bytes = 1500,
                 .latest_generation_stamp = 1002,
                 .size_hint = 128 << 20,
                 .checksum = {.type = blocks::SumType::kCrc32, .chunk_bytes = 4096},
                 .targets = {TargetAt("10.0.0.7", 6101), TargetAt("fe80::1", 6101)},
                 .caching = {.drop_behind = true, .read_ahead_bytes = 0},
                 .target_id = "uuid"},
      ReadBlock{.block = block, .client_name = "go-hdfs", .offset = 700, .length = 100},
      ReadBlock{.block = block,
                .token = "token",
                .offset = ~uint64_t{0},
                .length = ~uint64_t{0},
                .send_checksums = false,
                .caching = {.drop_behind = false, .read_ahead_bytes = 4 << 20}},
      BlockChecksum{.block = block, .token = "token", .length = 1500},
      BlockChecksum{.block = block, .length = 512, .digest = DigestType::kComposite},
      Unsupported{Op::kReplaceBlock},
      Unsupported{Op::kCopyBlock},
      TransferBlock{.block = {"pool", 7, 8}, .client_name = "c", .token = "t", .min_bytes = 9},
      Unsupported{Op::kRequestDescriptors},
      Unsupported{Op::kReleaseDescriptors},
      Unsupported{Op::kRequestSharedMemory},
      Unsupported{Op::kBlockGroupChecksum},
  };
}

TEST(Operation, IsReadAsItWasSent) {
  for (const Operation& sent : Examples()) {
    std::string bytes;
    AppendOperation(sent, &bytes);
    bytes += "next";
    std::string_view in = bytes;
    Operation got;
    const absl::StatusOr<bool> taken = TakeOperation(&in, &got);
    ASSERT_TRUE(taken.ok()) << taken.status();
    EXPECT_TRUE(*taken);
    EXPECT_TRUE(got == sent) << absl::CHexEscape(bytes);
    EXPECT_EQ(in, "next");
  }
}

TEST(Operation, NeedsAllItsBytes) {
  for (const Operation& sent : Examples()) {
    std::string bytes;
    AppendOperation(sent, &bytes);
    for (size_t size = 0; size < bytes.size(); ++size) {
      // With AddressSanitizer, a read beyond the end of this vector fails.
      const std::vector<char> part(bytes.begin(), bytes.begin() + static_cast<ptrdiff_t>(size));
      std::string_view in(part.data(), part.size());
      Operation got;
      const absl::StatusOr<bool> taken = TakeOperation(&in, &got);
      ASSERT_TRUE(taken.ok()) << taken.status();
      EXPECT_FALSE(*taken);
      EXPECT_EQ(in.size(), size);
    }
  }
}

TEST(Operation, OldClientsSendLessAndOtherFields) {
  // Hadoop 2 sends numbers for tracing, and does not say how to make the checksum.
  ::hadoop::hdfs::OpBlockChecksumProto request;
  auto* header = request.mutable_header();
  header->mutable_block()->set_poolid("BP-1");
  header->mutable_block()->set_blockid(7);
  header->mutable_block()->set_generationstamp(1001);
  header->GetReflection()->MutableUnknownFields(header)->AddLengthDelimited(3, "\x08\x01\x10\x02");
  std::string bytes = Begin(kChecksumBegin);
  net::AppendMessage(request, &bytes);
  std::string_view in = bytes;
  Operation got;
  const absl::StatusOr<bool> taken = TakeOperation(&in, &got);
  ASSERT_TRUE(taken.ok()) << taken.status();
  EXPECT_TRUE(got == Operation(BlockChecksum{
                         .block = {.pool = "BP-1", .id = 7, .generation_stamp = 1001}}));
}

struct Refused {
  const char* name;
  std::string bytes;
  absl::StatusCode code;
  const char* message;
};

// Returns the bytes of a write with a changed request.
std::string WriteWith(void (*change)(OpWriteBlockProto* request)) {
  std::string bytes;
  AppendOperation(WriteBlock{}, &bytes);
  std::string_view in = std::string_view(bytes).substr(3);
  OpWriteBlockProto request;
  EXPECT_TRUE(net::TakeMessage(&in, kMaxRequestBytes, &request).value());
  change(&request);
  bytes.resize(3);
  net::AppendMessage(request, &bytes);
  return bytes;
}

TEST(Operation, WhatIsRefused) {
  constexpr absl::StatusCode kUnsupported = absl::StatusCode::kUnimplemented,
                             kInvalid = absl::StatusCode::kInvalidArgument;
  const std::vector<Refused> cases = {
      {"Version27", std::string("\x00\x1b", 2), kUnsupported, "001b"},
      {"Sasl", "\xde\xad\xbe\xef", kUnsupported, "dead"},
      {"Tls", "\x16\x03\x01", kUnsupported, "1603"},
      {"Http", "GET / HTTP/1.1\r\n", kUnsupported, "4745"},
      {"ReadMetadata", std::string("\x00\x1c\x52", 3), kUnsupported, "operation 82"},
      {"UnknownOperation", std::string("\x00\x1c\x5b", 3), kUnsupported, "operation 91"},
      {"Oversized", Begin(kReadBegin) + "\x81\x80\x04", kInvalid,
       "65537 bytes; the limit is 65536"},
      {"OversizedUnsupported", std::string("\x00\x1c\x56", 3) + "\xff\xff\xff\xff\x0f", kInvalid,
       "4294967295 bytes"},
      {"EndlessLength", Begin(kReadBegin) + "\xff\xff\xff\xff\xff", kInvalid, "malformed"},
      {"Garbage", Begin(kReadBegin) + "\x02\xff\xff", kInvalid, "no OpReadBlockProto"},
      {"EmptyRequest", Begin(kChecksumBegin) + std::string(1, '\0'), kInvalid,
       "OpBlockChecksumProto lacks header"},
      {"StageInsideOfClients", WriteWith([](OpWriteBlockProto* request) {
         request->set_stage(OpWriteBlockProto::DATA_STREAMING);
       }),
       kInvalid, "DATA_STREAMING"},
      {"EmptyChunks", WriteWith([](OpWriteBlockProto* request) {
         request->mutable_requestedchecksum()->set_bytesperchecksum(0);
       }),
       kInvalid, "each 0 bytes"},
      {"HugeChunks", WriteWith([](OpWriteBlockProto* request) {
         request->mutable_requestedchecksum()->set_bytesperchecksum(kMaxPacketBytes + 1);
       }),
       kInvalid, "each 16777217 bytes"},
  };
  for (const Refused& refused : cases) {
    SCOPED_TRACE(refused.name);
    std::string_view in = refused.bytes;
    Operation got;
    const absl::StatusOr<bool> taken = TakeOperation(&in, &got);
    EXPECT_EQ(taken.status().code(), refused.code);
    EXPECT_THAT(MessageOf(taken.status()), HasSubstr(refused.message));
    EXPECT_EQ(in.size(), refused.bytes.size());
  }
}

TEST(ReadStatus, IsOneSmallMessage) {
  TransferStatus status = TransferStatus::kError;
  std::string_view in = "\x02\x08\x06next";
  EXPECT_TRUE(TakeReadStatus(&in, &status).value());
  EXPECT_EQ(status, TransferStatus::kChecksumOk);
  EXPECT_EQ(in, "next");
  in = "\x02\x08";
  EXPECT_FALSE(TakeReadStatus(&in, &status).value());
  // The beginning of an operation. The client did not wait until it had all data.
  in = std::string_view(kReadBegin, 3);
  EXPECT_EQ(TakeReadStatus(&in, &status).status().code(), absl::StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace jfs::transfer
