#ifndef CORE_LOG_LOG_H_
#define CORE_LOG_LOG_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"

#include "core/base/buggify.h"
#include "core/base/identity.h"
#include "core/base/planted_bug.h"
#include "core/log/disk.h"
#include "core/log/record.h"

// The segmented log of one master, as two pure state machines. Recovery reads the disk and finds
// out what was durable. Log appends batches, reuses segments and reads entries back. Both use the
// disk only through requests and completions, which are data. Format:
// docs/internals/formats/log.md.
namespace jfs::log {

struct Options {
  // Written into every segment header. If recovery finds the log of another node, it fails with
  // FailedPrecondition. The incarnation is used only if there is no log yet. Otherwise the one in
  // the log counts.
  ClusterNode identity;
  uint64_t segment_bytes = uint64_t{64} << 20;
  uint32_t block_bytes = 4096;  // the device's atomic write unit: 512 or 4096
  // Kept ready, filled with zeros. They are also a reserve: if the disk is full, the log goes on
  // with them, and ends only when it needs another file.
  uint32_t spare_segments = 2;
  uint32_t writes_in_flight = 4;
  Buggify buggify;
  PlantedBugs bugs;
};

// ---- Recovery ----

struct RecoveredLog {
  bool existed = false;           // false: no log at all was found (an empty disk)
  ClusterNode identity;           // of the disk: see Options::identity
  std::string hard_state;         // as last appended; the log does not read it
  EntryId base;                   // last entry before the log, as last set by Compact or a reset
  std::vector<LogEntry> entries;  // contiguous from base.index + 1
  bool torn_tail = false;         // something not durable was cut off: normal after a crash
  bool corrupt = false;           // rot: something that had been durable is gone or changed
  std::string corruption;         // names segment, offset and index, for people
  // If corrupt: the index of the last entry that the log had, if it is known. `entries` may end
  // before it. A state that goes so far has everything that the corruption has destroyed.
  std::optional<uint64_t> last_index;
};

struct RecoveryOutput {
  std::vector<DiskRequest> requests;
  // True once the recovery is over. Then `status` has its result. An error is final: another node's
  // directory, an unknown version, a read error. Its message names the file, the offset and what
  // to do.
  bool finished = false;
  absl::Status status;
};

class Log;

class Recovery {
 public:
  // `applied` is the last entry of the caller's durable state. If the log has it, segments well
  // before it are not read, and the log is compacted as far.
  explicit Recovery(Options options, EntryId applied = {});
  ~Recovery();
  [[nodiscard]] RecoveryOutput Start();
  [[nodiscard]] RecoveryOutput Step(const DiskCompletion& completion);

  // REQUIRES: finished with an OK status. TakeLog may be called once. It returns a log that
  // continues after what was recovered. That log begins with a new segment, and acknowledges
  // nothing before this segment is durable.
  const RecoveredLog& recovered() const;
  std::unique_ptr<Log> TakeLog();

 private:
  class Impl;  // recovery.h
  std::unique_ptr<Impl> impl_;
};

// ---- Appending ----

// Limits for the caller. To exceed them is a bug, and fails a CHECK. (A batch may be larger than a
// segment. It then gets a segment of its own size.)
//
// Encoded entries of one batch. An entry takes its payload and at most 16 bytes.
inline constexpr uint64_t kMaxBatchBytes = uint64_t{256} << 20;
inline constexpr uint64_t kMaxHardStateBytes = uint64_t{64} << 10;

// One unit: durable as a whole or not at all. It has the same parts as raft::Persist.
struct Batch {
  uint64_t token = 0;                     // the caller's; returned in LogOutput::durable in order
  std::optional<std::string> hard_state;  // unset: as before
  std::optional<uint64_t> truncate_from;  // every entry from this index on is void
  // Every entry is void, and the log starts again after this one, which is the last that the state
  // includes. REQUIRES: not below the base. The first batch of a run may go below it, because the
  // state can turn out to be older than the log's base.
  std::optional<EntryId> reset_to;
  std::vector<LogEntry> entries;
  // The corruption that recoveries report has been repaired. Recoveries after this batch no longer
  // report it. Until then every recovery does, even if much was appended in between.
  bool corruption_repaired = false;
};

struct LogOutput {
  std::vector<DiskRequest> requests;
  std::vector<uint64_t> durable;  // tokens of batches that are now durable, in order
  // After an error the log is dead for this run of the process: no later batch becomes durable.
  // OutOfRange: a number is beyond kLargestNumber or too close to it, and nothing was written.
  absl::Status error;
  // Answers to ReadEntries that are complete.
  struct ReadDone {
    uint64_t token = 0;
    absl::Status status;  // NotFound: no longer in the log; DataLoss: rot
    std::vector<LogEntry> entries;
  };
  std::vector<ReadDone> reads;
};

class Log {
 public:
  ~Log();
  [[nodiscard]] LogOutput Append(Batch batch);
  [[nodiscard]] LogOutput Complete(const DiskCompletion& completion);
  // The durable state includes everything up to `base`, so the log no longer needs these entries.
  // Segments that hold nothing else are used again once the new base is durable.
  [[nodiscard]] LogOutput Compact(EntryId base);
  // Reads entries of [first, end) from the disk: at least one, and no more than `max_bytes` unless
  // the first one is larger.
  [[nodiscard]] LogOutput ReadEntries(uint64_t token, uint64_t first, uint64_t end,
                                      uint64_t max_bytes);
  // Call this when no batch came for a while. Writes an empty batch if no watermark on the disk
  // covers the last one yet.
  [[nodiscard]] LogOutput Idle();
  // Returns true while Idle() would write something.
  bool watermark_behind() const;

  uint64_t bytes_kept() const;  // in live segments
  // Returns the index through which the log must be compacted, so that its live segments take at
  // most `bytes` or only one is left. 0 if no entry is in the way.
  uint64_t LastIndexBeyond(uint64_t bytes) const;
  uint64_t writes_outstanding() const;

 private:
  friend class Recovery;
  class Impl;
  explicit Log(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace jfs::log

#endif  // CORE_LOG_LOG_H_
