#ifndef CORE_BASE_KNOBS_H_
#define CORE_BASE_KNOBS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <iterator>

namespace jfs {

// A knob is a limit on work, pages or batches that only large installations reach. It is a constant
// in release builds. The simulator shrinks it, so the code must be right for every multiple of its
// unit up to its value.
//
// X(name, what it limits, value, unit)
#define JFS_KNOBS(X)                                                         \
  X(kRecoveriesPerPage, "block recoveries in a page", 1'000, 1)              \
  X(kLargeExtentBytes, "bytes of an unmerged extent", 4 << 20, 512)          \
  X(kManyExtents, "extents before all merge", 32, 1)                         \
  X(kCacheBulkBytes, "bytes of a bulk cache write", 1 << 20, 512)            \
  X(kEvacuatedAtOnce, "replicas drained at once", 16, 1)                     \
  X(kObjectsPerBatch, "objects deleted in a batch", 500, 1)                  \
  X(kBatchesAtOnce, "batches deleted at once", 8, 1)                         \
  X(kRunningRecoveries, "block recoveries at once", 64, 1)                   \
  X(kStoringRecoveries, "recoveries uploading at once", 16, 1)               \
  X(kScrubPieceBytes, "bytes scrubbed at once", 1 << 20, 512)                \
  X(kScanPieceBytes, "bytes copied at once", 256 << 10, 512)                 \
  X(kFootersAtOnce, "footers read at once", 16, 1)                           \
  X(kFilePieceBytes, "bytes of a replica read at once", 64 << 10, 512)       \
  X(kFinalLengths, "ended blocks remembered", 100'000, 1)                    \
  X(kSpareFiles, "spare replica files", 32, 1)                               \
  X(kStampsAtOnce, "stamps reserved at once", 256, 1)                        \
  X(kSkippedSumBytes, "checksums read to reach a footer", 16 << 10, 1)       \
  X(kTransferPacketBytes, "bytes of a transfer packet", 64 << 10, 512)       \
  X(kTransferWindow, "unacknowledged transfer packets", 64, 1)               \
  X(kCopyBufferBytes, "bytes copied to a directory at once", 256 << 10, 256) \
  X(kOverlapBytes, "bytes for an overlapped sync", 1 << 20, 1)               \
  X(kLogMergeBytes, "bytes of merged log writes", 1 << 20, 256)              \
  X(kLogReadBytes, "bytes of a log read", 1 << 20, 64)                       \
  X(kSweptNames, "mirror objects swept at once", 1'000, 1)                   \
  X(kRowsClearedAtOnce, "rows cleared at once", 5'000, 8)                    \
  X(kMaxUnmirrored, "unmirrored changes on low disks", 10'000, 8)            \
  X(kEdekEffort, "rows searched for old EDEKs", 4'096, 1)                    \
  X(kEventRowBytes, "bytes of an event row", 64 << 10, 32)                   \
  X(kEventPageBytes, "bytes of a page of events", 1 << 20, 256)              \
  X(kEventRowsAhead, "event rows read ahead", 64, 1)                         \
  X(kChildrenAhead, "subdirectories read ahead", 16, 1)                      \
  X(kDigestPieceBytes, "bytes digested at once", 256 << 10, 64)              \
  X(kHolds, "holds before they merge", 1'000, 4)                             \
  X(kCaptures, "captures of a snapshot", 10'000, 24)                         \
  X(kPrefetchedFiles, "files prefetched for a scan", 128, 1)

enum class Knob : uint8_t {
#define JFS_KNOB_NAME(name, text, value, unit) name,
  JFS_KNOBS(JFS_KNOB_NAME)
#undef JFS_KNOB_NAME
};

struct KnobInfo {
  const char* text;
  uint32_t value, unit;
};
inline constexpr KnobInfo kKnobs[] = {
#define JFS_KNOB_INFO(name, text, value, unit) {text, value, unit},
    JFS_KNOBS(JFS_KNOB_INFO)
#undef JFS_KNOB_INFO
};
constexpr const KnobInfo& InfoOf(Knob knob) { return kKnobs[static_cast<size_t>(knob)]; }

struct KnobState {
  uint32_t value = 0;
  uint64_t reached = 0;
};
using KnobStates = std::array<KnobState, std::size(kKnobs)>;

// The knobs of the simulated run in progress, or null. They are global, because all masters and all
// readers of their state must agree on them. Only a process with one thread may set this.
extern KnobStates* simulated_knobs;

inline KnobState* FindSimulated([[maybe_unused]] Knob knob) {
#ifndef JFS_RELEASE
  if (simulated_knobs != nullptr) return &(*simulated_knobs)[static_cast<size_t>(knob)];
#endif
  return nullptr;
}

inline uint32_t LimitOf(Knob knob) {
  const KnobState* const simulated = FindSimulated(knob);
  return simulated != nullptr ? simulated->value : InfoOf(knob).value;
}

// Tells the simulator that the limit has made a difference. The functions below do that themselves.
inline void NoteReached(Knob knob) {
  if (KnobState* const simulated = FindSimulated(knob)) ++simulated->reached;
}

// Returns whether `amount` is at or above the limit.
inline bool Reaches(Knob knob, uint64_t amount) {
  if (amount < LimitOf(knob)) return false;
  NoteReached(knob);
  return true;
}

inline bool Exceeds(Knob knob, uint64_t amount) { return amount > 0 && Reaches(knob, amount - 1); }

// Returns the smaller of `amount` and the limit.
inline uint64_t Capped(Knob knob, uint64_t amount) {
  return Exceeds(knob, amount) ? LimitOf(knob) : amount;
}

}  // namespace jfs

#endif  // CORE_BASE_KNOBS_H_
