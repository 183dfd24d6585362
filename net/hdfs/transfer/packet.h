#ifndef NET_HDFS_TRANSFER_PACKET_H_
#define NET_HDFS_TRANSFER_PACKET_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "net/hdfs/transfer/protocol.h"

namespace jfs::transfer {

// The sequence number of a packet that only keeps the connection alive. It is acknowledged like the
// others.
inline constexpr int64_t kHeartbeat = blocks::kHeartbeatSequence;

// The beginning of a packet. Its checksums follow, and then its data. The chunks for the checksums
// begin at the first byte of the packet, wherever that is in the block.
struct PacketHeader {
  uint64_t offset = 0;   // of the data in the block
  int64_t sequence = 0;  // clients count from 0 or 1, and may leave numbers out
  // Ends the block. Such a packet has no data, and its offset is the length of the block.
  bool last = false;
  // Only in writes: everything up to here must be on the disk before the acknowledgement.
  bool sync = false;
  uint32_t checksum_bytes = 0;
  uint32_t data_bytes = 0;
  friend bool operator==(const PacketHeader&, const PacketHeader&) = default;
};

// Takes the header of a packet off the front of *in, which then begins with the checksums. Returns
// false if the header is incomplete; *in is then as before. `checksum` is that of the operation.
//
// InvalidArgument means that the connection has to be closed. Otherwise these hold:
// - the packet has at most kMaxPacketBytes;
// - checksum_bytes is checksum.SizeFor(data_bytes), or 0. A client may leave checksums out;
// - offset + data_bytes is less than 2^63;
// - heartbeats have no data, and neither have last packets. HDFS would lose it.
absl::StatusOr<bool> TakePacketHeader(std::string_view* in, const blocks::SumFormat& checksum,
                                      PacketHeader* header);

// Appends the header of a packet. The caller sends the checksums and the data after it. A reader
// wants the numbers 0, 1, 2 and so on, and data in all packets but the last one.
// REQUIRES: the packet fits into kMaxPacketBytes.
void AppendPacketHeader(const PacketHeader& header, std::string* out);

}  // namespace jfs::transfer

#endif  // NET_HDFS_TRANSFER_PACKET_H_
