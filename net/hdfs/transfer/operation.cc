#include "net/hdfs/transfer/operation.h"

#include <utility>

#include "absl/status/status.h"
#include "absl/strings/escaping.h"
#include "absl/strings/strip.h"

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/pipeline.h"
#include "net/hdfs/delimited.h"
#include "net/hdfs/proto/data_transfer.pb.h"

namespace jfs::transfer {
namespace {

using ::hadoop::hdfs::BaseHeaderProto;
using ::hadoop::hdfs::OpWriteBlockProto;

template <typename Request>
void ReadHeader(const BaseHeaderProto& message, Request* request) {
  Block* const block = &request->block;
  block->pool = message.block().poolid();
  block->id = message.block().blockid();
  block->generation_stamp = message.block().generationstamp();
  request->token = message.token().identifier();
  request->password = message.token().password();
}

CachingHints HintsOf(const ::hadoop::hdfs::CachingStrategyProto& message) {
  CachingHints hints;
  if (message.has_dropbehind()) hints.drop_behind = message.dropbehind();
  if (message.has_readahead() && message.readahead() >= 0) {
    hints.read_ahead_bytes = static_cast<uint64_t>(message.readahead());
  }
  return hints;
}

template <typename Message>
std::vector<Target> TargetsOf(const Message& message) {
  std::vector<Target> targets;
  for (const auto& target : message.targets()) {
    // Clients compare this text with their own, which has no brackets around an IPv6 address.
    targets.push_back({.address = Concat(target.id().ipaddr(), ":", target.id().xferport()),
                       .info = target.SerializeAsString()});
  }
  return targets;
}

absl::StatusOr<bool> TakeWrite(std::string_view* in, Operation* operation) {
  OpWriteBlockProto message;
  const absl::StatusOr<bool> taken = net::TakeMessage(in, kMaxRequestBytes, &message);
  if (!taken.ok() || !*taken) return taken;
  if (message.stage() == OpWriteBlockProto::DATA_STREAMING ||
      message.stage() == OpWriteBlockProto::PIPELINE_CLOSE) {
    return absl::InvalidArgumentError(
        Concat("no write begins with stage ",
               OpWriteBlockProto::BlockConstructionStage_Name(message.stage())));
  }
  const uint32_t chunk_bytes = message.requestedchecksum().bytesperchecksum();
  if (chunk_bytes == 0 || chunk_bytes > kMaxPacketBytes) {
    return absl::InvalidArgumentError(
        Concat("a checksum for each ", chunk_bytes, " bytes; it must be 1 to ", kMaxPacketBytes));
  }
  WriteBlock& write = operation->emplace<WriteBlock>();
  ReadHeader(message.header().baseheader(), &write);
  write.client_name = message.header().clientname();
  write.stage = static_cast<WriteStage>(message.stage());
  write.min_bytes = message.minbytesrcvd();
  write.max_bytes = message.maxbytesrcvd();
  write.latest_generation_stamp = message.latestgenerationstamp();
  write.size_hint = message.header().baseheader().block().numbytes();
  write.checksum = {.type = static_cast<blocks::SumType>(message.requestedchecksum().type()),
                    .chunk_bytes = chunk_bytes};
  write.forwarded = message.has_source();
  write.targets = TargetsOf(message);
  write.caching = HintsOf(message.cachingstrategy());
  write.start = message.firstoffset();
  write.crc32c = write.start > 0 ? message.blockcrc32c() : 0;
  write.target_id = std::string(absl::StripPrefix(message.storageid(), blocks::kStorageIdPrefix));
  return true;
}

absl::StatusOr<bool> TakeTransfer(std::string_view* in, Operation* operation) {
  ::hadoop::hdfs::OpTransferBlockProto message;
  const absl::StatusOr<bool> taken = net::TakeMessage(in, kMaxRequestBytes, &message);
  if (!taken.ok() || !*taken) return taken;
  TransferBlock& transfer = operation->emplace<TransferBlock>();
  ReadHeader(message.header().baseheader(), &transfer);
  transfer.client_name = message.header().clientname();
  transfer.min_bytes = message.header().baseheader().block().numbytes();
  transfer.targets = TargetsOf(message);
  return true;
}

absl::StatusOr<bool> TakeRead(std::string_view* in, Operation* operation) {
  ::hadoop::hdfs::OpReadBlockProto message;
  const absl::StatusOr<bool> taken = net::TakeMessage(in, kMaxRequestBytes, &message);
  if (!taken.ok() || !*taken) return taken;
  ReadBlock& read = operation->emplace<ReadBlock>();
  ReadHeader(message.header().baseheader(), &read);
  read.client_name = message.header().clientname();
  read.offset = message.offset();
  read.length = message.len();
  read.send_checksums = message.sendchecksums();
  read.caching = HintsOf(message.cachingstrategy());
  return true;
}

absl::StatusOr<bool> TakeChecksum(std::string_view* in, Operation* operation) {
  ::hadoop::hdfs::OpBlockChecksumProto message;
  const absl::StatusOr<bool> taken = net::TakeMessage(in, kMaxRequestBytes, &message);
  if (!taken.ok() || !*taken) return taken;
  BlockChecksum& checksum = operation->emplace<BlockChecksum>();
  ReadHeader(message.header(), &checksum);
  checksum.length = message.header().block().numbytes();
  checksum.as_stored = message.asstored();
  checksum.digest = static_cast<DigestType>(message.blockchecksumoptions().blockchecksumtype());
  return true;
}

// Skips the request, because the answer does not depend on it. If its bytes stayed unread, closing
// would reset the connection, and the client would not get the answer.
absl::StatusOr<bool> TakeUnsupported(Op op, std::string_view* in, Operation* operation) {
  std::string_view bytes;
  const absl::StatusOr<bool> taken = net::TakeDelimited(in, &bytes, kMaxRequestBytes);
  if (taken.ok() && *taken) *operation = Unsupported{op};
  return taken;
}

absl::StatusOr<bool> TakeRequest(Op op, std::string_view* in, Operation* operation) {
  switch (op) {
    case Op::kWriteBlock:
      return TakeWrite(in, operation);
    case Op::kTransferBlock:
      return TakeTransfer(in, operation);
    case Op::kReadBlock:
      return TakeRead(in, operation);
    case Op::kBlockChecksum:
      return TakeChecksum(in, operation);
    case Op::kReplaceBlock:
    case Op::kCopyBlock:
    case Op::kRequestDescriptors:
    case Op::kReleaseDescriptors:
    case Op::kRequestSharedMemory:
    case Op::kBlockGroupChecksum:
      return TakeUnsupported(op, in, operation);
  }
  return absl::UnimplementedError(Concat("unknown operation ", static_cast<int>(op)));
}

}  // namespace

std::string IdOf(const Target& target) {
  ::hadoop::hdfs::DatanodeInfoProto info;
  return info.ParseFromString(target.info) ? info.id().datanodeuuid() : "";
}

absl::StatusOr<bool> TakeOperation(std::string_view* in, Operation* operation) {
  constexpr size_t kVersionBytes = 2;
  if (in->size() < kVersionBytes) return false;
  if (Decoder(*in).U16() != kProtocolVersion) {
    return absl::UnimplementedError(
        Concat("not DataTransferProtocol ", kProtocolVersion, ": the first bytes are ",
               absl::BytesToHexString(ToAbsl(in->substr(0, kVersionBytes)))));
  }
  if (in->size() == kVersionBytes) return false;
  std::string_view rest = in->substr(kVersionBytes + 1);
  JFS_ASSIGN_OR_RETURN(const bool taken, TakeRequest(Op{static_cast<uint8_t>((*in)[kVersionBytes])},
                                                     &rest, operation));
  if (taken) *in = rest;
  return taken;
}

absl::StatusOr<bool> TakeReadStatus(std::string_view* in, TransferStatus* status) {
  ::hadoop::hdfs::ClientReadStatusProto message;
  const absl::StatusOr<bool> taken = net::TakeMessage(in, kMaxRequestBytes, &message);
  if (taken.ok() && *taken) *status = static_cast<TransferStatus>(message.status());
  return taken;
}

}  // namespace jfs::transfer
