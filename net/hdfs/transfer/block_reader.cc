#include "net/hdfs/transfer/block_reader.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/packet.h"

namespace jfs::transfer {

absl::StatusOr<BlockReader> BlockReader::Begin(const ReadBlock& request, Connection* connection) {
  JFS_ASSIGN_OR_RETURN(const Answer answer, connection->Begin(request));
  if (answer.status != TransferStatus::kSuccess) {
    return absl::FailedPreconditionError(answer.message);
  }
  const uint64_t first = answer.first_byte;
  if (first > request.offset || first + answer.checksum.chunk_bytes <= request.offset) {
    return absl::InternalError(
        Concat("the data server begins at ", first, " in place of ", request.offset));
  }
  return BlockReader(request, answer, connection);
}

absl::StatusOr<std::string_view> BlockReader::Next() {
  if (done_) return std::string_view();
  JFS_ASSIGN_OR_RETURN(const Connection::Packet packet, connection_->ReadPacket(format_));
  if (packet.header.sequence != sequence_ || packet.header.offset != offset_) {
    return absl::InternalError(Concat("packet ", packet.header.sequence, " begins at ",
                                      packet.header.offset, " in place of packet ", sequence_,
                                      " at ", offset_));
  }
  if (!blocks::HasRightSums(format_, {.data = packet.data, .sums = packet.sums})) {
    return absl::DataLossError(Concat("wrong checksums from byte ", offset_, " of the block on"));
  }
  ++sequence_;
  offset_ += packet.data.size();
  if (packet.header.last) {
    if (begin_ != end_ && offset_ != end_) {
      return absl::InternalError(Concat("the data ends at ", offset_, " in place of ", end_));
    }
    done_ = true;
    std::string thanks;
    AppendReadStatus(TransferStatus::kChecksumOk, &thanks);
    JFS_RETURN_IF_ERROR(connection_->Send(thanks));
    return std::string_view();
  }
  if (packet.data.empty()) return absl::InternalError("a packet has no data");
  if (offset_ > end_) {
    return absl::InternalError(Concat("the data goes on to ", offset_, " after ", end_));
  }
  // The first packet begins with the chunk that has the first wanted byte.
  const uint64_t before = offset_ - packet.data.size();
  if (before >= begin_) return packet.data;
  if (offset_ <= begin_) return absl::InternalError("the first packet has no wanted byte");
  return packet.data.substr(begin_ - before);
}

}  // namespace jfs::transfer
