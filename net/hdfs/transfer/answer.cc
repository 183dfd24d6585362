#include "net/hdfs/transfer/answer.h"

#include "core/base/check.h"
#include "net/hdfs/delimited.h"
#include "net/hdfs/proto/data_transfer.pb.h"
#include "net/hdfs/transfer/packet.h"

namespace jfs::transfer {
namespace {

using ::hadoop::hdfs::BlockOpResponseProto;

// Some clients read 5 bytes of an answer before they look at its length, and would wait for ever.
void AppendAnswer(const BlockOpResponseProto& answer, std::string* out) {
  CHECK_GE(answer.ByteSizeLong(), size_t{4});
  net::AppendMessage(answer, out);
}

}  // namespace

void AppendWriteAccepted(std::string* out) {
  BlockOpResponseProto answer;
  answer.set_status(::hadoop::hdfs::SUCCESS);
  answer.set_firstbadlink("");
  AppendAnswer(answer, out);
}

void AppendReadAccepted(const blocks::SumFormat& checksum, uint64_t first_byte, std::string* out) {
  BlockOpResponseProto answer;
  answer.set_status(::hadoop::hdfs::SUCCESS);
  auto* info = answer.mutable_readopchecksuminfo();
  info->mutable_checksum()->set_type(static_cast<::hadoop::hdfs::ChecksumTypeProto>(checksum.type));
  info->mutable_checksum()->set_bytesperchecksum(checksum.chunk_bytes);
  info->set_chunkoffset(first_byte);
  AppendAnswer(answer, out);
}

void AppendDigest(const BlockDigest& digest, std::string* out) {
  CHECK_EQ(digest.bytes.size(), size_t{digest.type == DigestType::kMd5 ? 16u : 4u});
  BlockOpResponseProto answer;
  answer.set_status(::hadoop::hdfs::SUCCESS);
  auto* response = answer.mutable_checksumresponse();
  response->set_bytespercrc(digest.checksum.chunk_bytes);
  response->set_crcperblock(digest.chunks);
  response->set_blockchecksum(digest.bytes.data(), digest.bytes.size());
  response->set_crctype(static_cast<::hadoop::hdfs::ChecksumTypeProto>(digest.checksum.type));
  auto* options = response->mutable_blockchecksumoptions();
  options->set_blockchecksumtype(static_cast<::hadoop::hdfs::BlockChecksumTypeProto>(digest.type));
  options->set_stripelength(0);
  AppendAnswer(answer, out);
}

void AppendError(TransferStatus status, std::string_view message, std::string* out) {
  CHECK(status != TransferStatus::kSuccess && status != TransferStatus::kChecksumOk);
  BlockOpResponseProto answer;
  answer.set_status(static_cast<::hadoop::hdfs::Status>(status));
  answer.set_message(std::string(message));
  AppendAnswer(answer, out);
}

void AppendBadTarget(std::string_view address, std::string_view message, std::string* out) {
  BlockOpResponseProto answer;
  answer.set_status(::hadoop::hdfs::ERROR);
  answer.set_firstbadlink(std::string(address));
  answer.set_message(std::string(message));
  AppendAnswer(answer, out);
}

void AppendRefusal(Op op, std::string* out) {
  switch (op) {
    case Op::kRequestDescriptors:
      return AppendError(TransferStatus::kError,
                         "This data server passes no file descriptors. Read over TCP.", out);
    case Op::kReleaseDescriptors:
    case Op::kRequestSharedMemory: {
      ::hadoop::hdfs::ShortCircuitShmResponseProto answer;
      answer.set_status(::hadoop::hdfs::ERROR_INVALID);
      answer.set_error("This data server shares no memory. Read over TCP.");
      return net::AppendMessage(answer, out);
    }
    default:
      return AppendError(TransferStatus::kErrorUnsupported,
                         "This data server does not have this operation.", out);
  }
}

void AppendAck(int64_t sequence, TransferStatus status, std::string* out) {
  AppendAck(sequence, std::span(&status, 1), out);
}

void AppendAck(int64_t sequence, std::span<const TransferStatus> replies, std::string* out) {
  ::hadoop::hdfs::PipelineAckProto ack;
  ack.set_seqno(sequence);
  for (const TransferStatus status : replies) {
    ack.add_reply(static_cast<::hadoop::hdfs::Status>(status));
    // The other bits say how busy the server is. Clients would avoid one that is slow.
    ack.add_flag(static_cast<uint32_t>(status));
  }
  ack.set_downstreamacktimenanos(0);
  net::AppendMessage(ack, out);
}

}  // namespace jfs::transfer
