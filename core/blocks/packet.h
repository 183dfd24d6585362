#ifndef CORE_BLOCKS_PACKET_H_
#define CORE_BLOCKS_PACKET_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/planted_bug.h"
#include "core/blocks/sum_format.h"

namespace jfs::blocks {

// The sequence number of a packet that only keeps the connection alive.
inline constexpr int64_t kHeartbeatSequence = -1;

// One piece of a block, as a writer sends it.
struct Packet {
  int64_t sequence = 0;
  uint64_t offset = 0;  // in the block
  std::string_view data;
  // One big-endian checksum for each chunk of `data`, counted from its first byte. Empty with
  // SumType::kNone.
  std::string_view sums;
  bool sync = false;  // must be durable before it is acknowledged
  bool last = false;  // the block is complete after this one
};

// Returns the checksums of `data`, as a packet has them.
std::string SumsOf(const SumFormat& format, std::string_view data);

// Returns whether all checksums of a packet are right.
bool HasRightSums(const SumFormat& format, const Packet& packet);

// Cuts data of a block, which begins with a whole chunk, down to its first `bytes` bytes. If the
// end is then inside a chunk, that chunk gets a new checksum. Returns false if the chunk is
// corrupt: its new checksum would hide that. REQUIRES: 0 < bytes <= data->size().
bool CutData(uint64_t bytes, std::string* data, std::string* sums, PlantedBugs bugs = {});

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_PACKET_H_
