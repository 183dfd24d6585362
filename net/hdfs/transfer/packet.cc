#include "net/hdfs/transfer/packet.h"

#include <limits>

#include "absl/status/status.h"

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/concat.h"
#include "net/hdfs/proto/data_transfer.pb.h"

namespace jfs::transfer {
namespace {

using ::hadoop::hdfs::PacketHeaderProto;

// A packet begins with two lengths. The first one counts its own 4 bytes, the checksums and the
// data. The second one is that of the header, which comes next.
constexpr size_t kLengthsBytes = 6;
constexpr uint32_t kOwnBytes = 4;

}  // namespace

absl::StatusOr<bool> TakePacketHeader(std::string_view* in, const blocks::SumFormat& checksum,
                                      PacketHeader* header) {
  if (in->size() < kLengthsBytes) return false;
  Decoder lengths(*in);
  const uint32_t packet_bytes = lengths.U32();
  const uint32_t header_bytes = lengths.U16();
  // Both are signed on the wire. A negative number is above the limit here.
  if (packet_bytes < kOwnBytes || header_bytes > std::numeric_limits<int16_t>::max() ||
      uint64_t{packet_bytes} + header_bytes > kMaxPacketBytes) {
    return absl::InvalidArgumentError(Concat("a packet of ", static_cast<int32_t>(packet_bytes),
                                             " bytes with a header of ",
                                             static_cast<int16_t>(header_bytes)));
  }
  if (in->size() - kLengthsBytes < header_bytes) return false;

  PacketHeaderProto message;
  if (!message.ParsePartialFromArray(in->data() + kLengthsBytes, static_cast<int>(header_bytes)) ||
      !message.IsInitialized()) {
    return absl::InvalidArgumentError("the header of a packet is malformed");
  }
  const int64_t offset = message.offsetinblock(), sequence = message.seqno();
  const int32_t data_bytes = message.datalen();
  const bool last = message.lastpacketinblock();
  if (data_bytes < 0 || static_cast<uint32_t>(data_bytes) > packet_bytes - kOwnBytes) {
    return absl::InvalidArgumentError(
        Concat("packet ", sequence, " has ", packet_bytes, " bytes, and ", data_bytes, " of data"));
  }
  if (offset < 0 || offset > std::numeric_limits<int64_t>::max() - data_bytes) {
    return absl::InvalidArgumentError(Concat("packet ", sequence, " is for offset ", offset));
  }
  // Other negative numbers have a meaning of their own in acknowledgements.
  if (sequence < kHeartbeat || (sequence == kHeartbeat && (last || data_bytes > 0))) {
    return absl::InvalidArgumentError(Concat("a packet has the number ", sequence));
  }
  if (last && data_bytes > 0) {
    return absl::InvalidArgumentError(Concat("the last packet has ", data_bytes, " bytes of data"));
  }
  const uint32_t checksum_bytes = packet_bytes - kOwnBytes - static_cast<uint32_t>(data_bytes);
  const uint64_t expected = checksum.SizeFor(static_cast<uint32_t>(data_bytes));
  if (checksum_bytes != 0 && checksum_bytes != expected) {
    return absl::InvalidArgumentError(Concat("packet ", sequence, " has ", checksum_bytes,
                                             " bytes of checksums instead of ", expected));
  }
  *header = {.offset = static_cast<uint64_t>(offset),
             .sequence = sequence,
             .last = last,
             .sync = message.syncblock(),
             .checksum_bytes = checksum_bytes,
             .data_bytes = static_cast<uint32_t>(data_bytes)};
  in->remove_prefix(kLengthsBytes + header_bytes);
  return true;
}

void AppendPacketHeader(const PacketHeader& header, std::string* out) {
  PacketHeaderProto message;
  message.set_offsetinblock(static_cast<int64_t>(header.offset));
  message.set_seqno(header.sequence);
  message.set_lastpacketinblock(header.last);
  message.set_datalen(static_cast<int32_t>(header.data_bytes));
  if (header.sync) message.set_syncblock(true);
  const uint64_t packet_bytes = uint64_t{kOwnBytes} + header.checksum_bytes + header.data_bytes;
  const size_t header_bytes = message.ByteSizeLong();
  CHECK_LE(packet_bytes + header_bytes, kMaxPacketBytes);
  Encoder encoder(out);
  encoder.U32(static_cast<uint32_t>(packet_bytes));
  encoder.U16(static_cast<uint16_t>(header_bytes));
  message.AppendToString(out);
}

}  // namespace jfs::transfer
