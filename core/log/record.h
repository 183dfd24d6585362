#ifndef CORE_LOG_RECORD_H_
#define CORE_LOG_RECORD_H_

#include <cstdint>

#include "core/base/bytes.h"
#include "core/base/identity.h"

namespace jfs::log {

// The largest epoch, batch sequence, watermark, index, term or number in a file's name. No log can
// count that far. So a larger number is corruption, even if its checksum is right. And adding one
// to an accepted number never overflows.
inline constexpr uint64_t kLargestNumber = uint64_t{1} << 62;
// The log accepts new batches only while this many numbers of each kind are left. One run's queue
// cannot use up so many. A log closer to the end can be read, but not continued.
inline constexpr uint64_t kNumbersInReserve = uint64_t{1} << 32;

// A Raft entry as the log sees it: core/log does not depend on core/raft. The log does not
// read `kind`.
struct LogEntry {
  uint64_t index = 0;
  uint64_t term = 0;
  uint8_t kind = 0;
  SharedBytes payload;
  friend bool operator==(const LogEntry&, const LogEntry&) = default;
};

// Names one entry, like raft::EntryId.
struct EntryId {
  uint64_t index = 0;
  uint64_t term = 0;
  friend bool operator==(const EntryId&, const EntryId&) = default;
};

// The disk to which a log belongs. The cluster is not part of it, because it is not known before
// formation. It is in the hard state.
struct ClusterNode {
  NodeId node;
  Incarnation incarnation;
  friend bool operator==(const ClusterNode&, const ClusterNode&) = default;
};

}  // namespace jfs::log

#endif  // CORE_LOG_RECORD_H_
