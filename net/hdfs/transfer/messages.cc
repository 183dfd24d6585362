#include "net/hdfs/transfer/messages.h"

#include <algorithm>
#include <variant>

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/overload.h"
#include "core/blocks/packet.h"
#include "core/blocks/pipeline.h"
#include "net/hdfs/delimited.h"
#include "net/hdfs/proto/data_transfer.pb.h"

namespace jfs::transfer {
namespace {

using ::hadoop::hdfs::BaseHeaderProto;
using ::hadoop::hdfs::CachingStrategyProto;
using ::hadoop::hdfs::ChecksumTypeProto;

template <typename Request>
void FillHeader(const Request& request, uint64_t bytes, BaseHeaderProto* header) {
  const Block& block = request.block;
  header->mutable_block()->set_poolid(block.pool);
  header->mutable_block()->set_blockid(block.id);
  header->mutable_block()->set_generationstamp(block.generation_stamp);
  header->mutable_block()->set_numbytes(bytes);
  header->mutable_token()->set_identifier(request.token);
  header->mutable_token()->set_password(request.password);
  header->mutable_token()->set_kind("");
  header->mutable_token()->set_service("");
}

void FillHints(const CachingHints& hints, CachingStrategyProto* message) {
  if (hints.drop_behind.has_value()) message->set_dropbehind(*hints.drop_behind);
  if (hints.read_ahead_bytes.has_value()) {
    message->set_readahead(static_cast<int64_t>(*hints.read_ahead_bytes));
  }
}

void AppendWrite(const WriteBlock& write, std::string* out) {
  ::hadoop::hdfs::OpWriteBlockProto message;
  FillHeader(write, write.size_hint, message.mutable_header()->mutable_baseheader());
  message.mutable_header()->set_clientname(write.client_name);
  for (const Target& target : write.targets) {
    CHECK(message.add_targets()->ParseFromString(target.info));
  }
  if (write.forwarded) {
    // Its presence is what counts.
    auto* const source = message.mutable_source()->mutable_id();
    source->set_ipaddr("");
    source->set_hostname("");
    source->set_datanodeuuid("");
    source->set_xferport(0);
    source->set_infoport(0);
    source->set_ipcport(0);
  }
  message.set_stage(static_cast<::hadoop::hdfs::OpWriteBlockProto::BlockConstructionStage>(
      static_cast<int>(write.stage)));
  message.set_pipelinesize(static_cast<uint32_t>(write.targets.size() + 1));
  message.set_minbytesrcvd(write.min_bytes);
  message.set_maxbytesrcvd(write.max_bytes);
  message.set_latestgenerationstamp(write.latest_generation_stamp);
  message.mutable_requestedchecksum()->set_type(
      static_cast<ChecksumTypeProto>(write.checksum.type));
  message.mutable_requestedchecksum()->set_bytesperchecksum(write.checksum.chunk_bytes);
  FillHints(write.caching, message.mutable_cachingstrategy());
  if (!write.target_id.empty()) message.set_storageid(blocks::kStorageIdPrefix + write.target_id);
  if (write.start > 0) {
    message.set_firstoffset(write.start);
    message.set_blockcrc32c(write.crc32c);
  }
  net::AppendMessage(message, out);
}

void AppendTransfer(const TransferBlock& transfer, std::string* out) {
  ::hadoop::hdfs::OpTransferBlockProto message;
  FillHeader(transfer, transfer.min_bytes, message.mutable_header()->mutable_baseheader());
  message.mutable_header()->set_clientname(transfer.client_name);
  for (const Target& target : transfer.targets) {
    CHECK(message.add_targets()->ParseFromString(target.info));
  }
  net::AppendMessage(message, out);
}

void AppendRead(const ReadBlock& read, std::string* out) {
  ::hadoop::hdfs::OpReadBlockProto message;
  FillHeader(read, 0, message.mutable_header()->mutable_baseheader());
  message.mutable_header()->set_clientname(read.client_name);
  message.set_offset(read.offset);
  message.set_len(read.length);
  message.set_sendchecksums(read.send_checksums);
  FillHints(read.caching, message.mutable_cachingstrategy());
  net::AppendMessage(message, out);
}

void AppendChecksum(const BlockChecksum& checksum, std::string* out) {
  ::hadoop::hdfs::OpBlockChecksumProto message;
  FillHeader(checksum, checksum.length, message.mutable_header());
  if (checksum.as_stored) message.set_asstored(true);
  message.mutable_blockchecksumoptions()->set_blockchecksumtype(
      static_cast<::hadoop::hdfs::BlockChecksumTypeProto>(checksum.digest));
  net::AppendMessage(message, out);
}

}  // namespace

void AppendOperation(const Operation& operation, std::string* out) {
  Encoder encoder(out);
  const auto begin = [&](Op op) {
    encoder.U16(kProtocolVersion);
    encoder.U8(static_cast<uint8_t>(op));
  };
  std::visit(Overload{[&](const WriteBlock& write) {
                        begin(Op::kWriteBlock);
                        AppendWrite(write, out);
                      },
                      [&](const TransferBlock& transfer) {
                        begin(Op::kTransferBlock);
                        AppendTransfer(transfer, out);
                      },
                      [&](const ReadBlock& read) {
                        begin(Op::kReadBlock);
                        AppendRead(read, out);
                      },
                      [&](const BlockChecksum& checksum) {
                        begin(Op::kBlockChecksum);
                        AppendChecksum(checksum, out);
                      },
                      [&](const Unsupported& unsupported) {
                        begin(unsupported.op);
                        encoder.Varint(0);
                      }},
             operation);
}

void AppendPacket(PacketHeader header, const blocks::SumFormat& checksum, std::string_view data,
                  std::string* out) {
  header.data_bytes = static_cast<uint32_t>(data.size());
  header.checksum_bytes = static_cast<uint32_t>(checksum.SizeFor(header.data_bytes));
  AppendPacketHeader(header, out);
  out->append(blocks::SumsOf(checksum, data));
  out->append(data);
}

void AppendReadStatus(TransferStatus status, std::string* out) {
  ::hadoop::hdfs::ClientReadStatusProto message;
  message.set_status(static_cast<::hadoop::hdfs::Status>(status));
  net::AppendMessage(message, out);
}

absl::StatusOr<bool> TakeAnswer(std::string_view* in, Answer* answer) {
  ::hadoop::hdfs::BlockOpResponseProto message;
  const absl::StatusOr<bool> taken = net::TakeMessage(in, kMaxRequestBytes, &message);
  if (!taken.ok() || !*taken) return taken;
  *answer = {.status = static_cast<TransferStatus>(message.status()),
             .message = message.message(),
             .bad_target = message.firstbadlink()};
  if (message.has_readopchecksuminfo()) {
    const auto& info = message.readopchecksuminfo();
    answer->checksum = {.type = static_cast<blocks::SumType>(info.checksum().type()),
                        .chunk_bytes = info.checksum().bytesperchecksum()};
    answer->first_byte = info.chunkoffset();
  }
  if (message.has_checksumresponse()) {
    const auto& response = message.checksumresponse();
    answer->checksum = {.type = static_cast<blocks::SumType>(response.crctype()),
                        .chunk_bytes = response.bytespercrc()};
    answer->digest_type =
        static_cast<DigestType>(response.blockchecksumoptions().blockchecksumtype());
    answer->digest = response.blockchecksum();
    answer->chunks = response.crcperblock();
  }
  return true;
}

absl::StatusOr<bool> TakeAck(std::string_view* in, Ack* ack) {
  ::hadoop::hdfs::PipelineAckProto message;
  const absl::StatusOr<bool> taken = net::TakeMessage(in, kMaxRequestBytes, &message);
  if (!taken.ok() || !*taken) return taken;
  *ack = {.sequence = message.seqno()};
  for (const int reply : message.reply()) {
    ack->replies.push_back(static_cast<TransferStatus>(reply));
  }
  return true;
}

}  // namespace jfs::transfer
