#ifndef CORE_MIRROR_UPLOADER_H_
#define CORE_MIRROR_UPLOADER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/status.h"

#include "core/base/buggify.h"
#include "core/base/event.h"
#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/mirror/destination.h"
#include "core/mirror/fence.h"
#include "core/mirror/io.h"

// The leader's part in keeping a mirror. The uploader takes the fence, appends the outbox to the
// journal, and lets a Keeper maintain the rows below it (docs/internals/formats/mirror.md; design
// in docs/internals/architecture.md).
namespace jfs::mirror {

// Only for a mirror in a bucket.
struct BucketLimits {
  // Every moment of this time can be recovered, with its file data.
  Duration retention = 24 * 3600 * kSecond;
  uint64_t table_bytes = 8 << 20;  // of rows in a table, before packing
  uint32_t block_rows = 1024;      // are read from the state and packed in one step
  // A checkpoint begins when the journal has an eighth as many rows as the dirty tables, but not
  // within `checkpoint_pause` of the last one. It also begins after so many slots.
  Duration checkpoint_pause = 60 * kSecond;
  uint64_t checkpoint_slots = 10'000;
  Duration probe_interval = 3600 * kSecond;
  // A writer that has had no success for so long verifies that its slot is the newest.
  Duration list_after = 60 * kSecond;
  Duration check_interval = 30 * kSecond;  // of the check that the new slots are still there
  bool shares_clock = false;               // the store may have no clock but the leader's
};

struct UploadLimits {
  uint64_t run_bytes = 1 << 20;     // of outbox rows in a journal run, before packing
  uint64_t part_bytes = 1'900'000;  // of a journal row
  // The shortest time between the beginnings of two runs, unless the first was half full. Changes
  // that come meanwhile share a run, because each run costs a request.
  Duration append_interval = 10 * kMillisecond;
  // The shortest time between two reports of progress. Each report becomes a log entry.
  Duration progress_interval = 100 * kMillisecond;
  // How long changes wait before they are applied. If a row changes often, only its last value is
  // sent. If it is created and deleted, nothing is sent.
  Duration apply_delay = kSecond;
  uint32_t apply_rows = 200;         // of one BatchWriteRow
  uint64_t apply_bytes = 1 << 20;    // of one BatchWriteRow
  uint32_t apply_calls = 8;          // under way at once
  uint64_t memory_bytes = 32 << 20;  // of changes to fold; the rest is read back from the journal
  // A fence that has not changed for this time is touched. So a recovery sees that the writer
  // lives.
  Duration touch_interval = 10 * kSecond;
  // Runs stay in the journal for this time, and the newest one for ever. A master that begins or
  // was away needs them (MirrorRecord::whole). 0: only until they are in the data table.
  Duration keep_runs = 0;
  // The sequence of the oldest call that a log still remembers. No wall clock expires its run.
  uint64_t oldest_call = UINT64_MAX;
  // Pauses after a call that has failed in spite of its own retries.
  Duration retry_first = kSecond;
  Duration retry_longest = 30 * kSecond;
  Duration call_deadline = 30 * kSecond;
  // The longest time that a request can be on its way. Tombstones are kept for this time.
  Duration late_landing_bound = 24 * 3600 * kSecond;
  // The pause between rounds over the data table that look for old tombstones.
  Duration tombstone_interval = 3600 * kSecond;
  // A backfill copies at most so many rows of the state in a second, and a quarter of them while
  // clients write. It makes so many calls at once. Each has as many rows and bytes as one that
  // applies.
  uint64_t backfill_rows_per_second = 20'000;
  uint32_t backfill_calls = 4;
  BucketLimits bucket;
  Buggify buggify;
};

// The sealed mirror that a recovered store was loaded from. The store must still claim it.
struct Recovered {
  uint64_t lineage = 0;
  uint64_t last = 0;
  uint64_t chain = 0;
  // From a bucket: LoadOutput::sealed, which may be of an earlier moment than the seal. `lineage`
  // is the highest one in the mirror then.
  std::optional<Fence> loaded;
};

// A backfill that is to be made, or was made.
struct BackfillPlan {
  // The first mutation in the outbox. It identifies the backfill.
  uint64_t begins = 0;
  // The cluster whose mirror may be replaced, besides this one. Empty: none.
  std::string replaces;
  // File data may have been deleted that positions before this one need.
  uint64_t floor = 0;
};

// With it, a writer takes the fence of a journal that is a log.
struct LeaseBid {
  uint64_t holder = 0;  // see Fence::holder
  // The lease of the writer before has ended with this revision of the fence. Any other revision
  // means that somebody has a lease again. 0: there was no fence, or the writer claims a mirror.
  uint64_t revision = 0;
};

// Identifies the writer. It does not change during the life of an uploader, which is one term of a
// leader.
struct Writer {
  std::string cluster;  // its id as text
  uint64_t lineage = 1;
  uint64_t term = 0;
  std::optional<Recovered> claim;  // set: `lineage` is claim->lineage + 1
  // Claim the mirror and then stop, because the cluster does not keep a mirror.
  bool claim_only = false;
  // Set: the mirror is to have everything since this backfill.
  std::optional<BackfillPlan> backfill;
  // Only find out whether a backfill could begin now, and then stop. Nothing is written.
  bool look_only = false;
  // With `look_only`: BackfillPlan::begins of the copy for which the outbox was kept, or 0.
  uint64_t outbox_begins = 0;
  // With `look_only`: the mirror was kept at another place, so an empty store here is refused. It
  // may be a mount point without its share.
  bool needs_fence = false;
  // Set: the journal is the log of the cluster. Such a writer takes the fence at most once.
  std::optional<LeaseBid> lease;
  bool secured = false;  // see SlotInfo
};

// The end of the outbox at the time of a step.
struct OutboxEnd {
  uint64_t last = 0;   // last sequence in the outbox, applied or not
  uint64_t chain = 0;  // after it
};

enum class UploadPhase : uint8_t {
  kPreparing,   // checks the instance: tables, atomic writes
  kTakingOver,  // reads and takes the fence
  kRunning,
  kRefused,  // for good: this cluster cannot write the mirror, see `problem`
  kDone,     // Writer::claim_only, look_only, GiveUp
};

// What the retention of a mirror in a bucket holds.
struct Retained {
  uint64_t position = 0;  // the oldest one that can be recovered; 0: only the newest
  WallMillis time;        // likewise
  uint64_t bytes = 0;     // of the journal and the checkpoints since then
};

struct UploadStatus {
  UploadPhase phase = UploadPhase::kPreparing;
  uint64_t revision = 0;  // of the fence that this writer last wrote
  uint64_t mirrored = 0;  // the journal has everything up to this sequence
  uint64_t applied = 0;   // the data table has everything up to this sequence
  std::string problem;    // of the last call that failed, empty once one has succeeded
  uint64_t appends = 0, appended_bytes = 0, appended_rows = 0;  // whole runs
  uint64_t appended_parts = 0;                                  // of runs, also of unfinished ones
  uint64_t applied_rows = 0, apply_calls = 0;
  uint64_t failures = 0;  // calls that have failed
  uint64_t tombstones_removed = 0;
  // Writer::backfill: the mirror has the whole state. Until then, `mirrored` is what it will have,
  // and a recovery reads the copy from before.
  bool complete = true;
  // Rows of the state in the new copy, also by earlier leaders, and about how many there will be.
  uint64_t backfilled_rows = 0, backfill_total = 0;
  // This writer has changed the fence at this time, or later. So its lease counts from here.
  // Nothing: it does not have the fence.
  std::optional<Micros> renewed_at;
  Micros last_success = Micros(0);
  // The sequence of this cluster's fence, if the state had less when it was read, or
  // kMaxSequence if it has a later term or another history; else 0. Either this leader is deposed,
  // or rolled back.
  uint64_t found_ahead = 0;
  bool fence_read = false;  // the store has answered, so the two histories have been compared
  // Not 0: this writer was refused, because the mirror is sealed, belongs to another cluster, or
  // has changes of this one that the state lacks. It is the lineage that has the mirror, or will.
  uint64_t rival_lineage = 0;
  // Of a mirror in a bucket.
  std::optional<Retained> retained;
  uint64_t checkpoints = 0;
  // Set: the mirror has lost an object, which was noticed when it ended at this sequence. It cannot
  // be recovered until a new checkpoint is complete.
  std::optional<uint64_t> corrupt_since;
  std::string unfit;  // why the store has failed its last probe; nothing is written meanwhile
};

struct UploadOutput {
  std::vector<Call> calls;
  std::vector<Event> events;
  // Set once, when this writer has the fence or, with look_only, could have it. Then a new store
  // may decide that it has a mirror, and a recovered store that it has claimed its mirror.
  bool admitted = false;
  // The journal has everything up to this sequence. Replicate this number.
  std::optional<uint64_t> progress;
  // Not OK: the store cannot be read. Terminal for the process.
  absl::Status fatal;
  Micros next_deadline = kNever;
};

class Uploader {
 public:
  Uploader(const Destination& destination, UploadLimits limits, Writer writer, PlantedBugs bugs);
  ~Uploader();
  Uploader(const Uploader&) = delete;
  Uploader& operator=(const Uploader&) = delete;

  // Performs one step. Call it when calls have ended, the outbox has grown, or the deadline has
  // passed. REQUIRES:
  // - The state has everything that was committed before the writer's term, which is so after an
  //   entry of that term was applied. Otherwise the mirror could seem to be ahead of the store.
  // - `end` is zero until the first leader was admitted: a store with mutations has a mirror.
  // - A call that never gets an answer is on its way for at most UploadLimits::late_landing_bound
  //   minus two minutes.
  [[nodiscard]] UploadOutput Step(Micros now, WallMillis wall, OutboxEnd end, StateReader* state,
                                  std::span<const CallEnded> ended);
  UploadStatus status() const;
  // Makes the writer give its place up, as soon as the journal has the whole outbox. After that,
  // the phase is kDone.
  void GiveUp();
  // Overrides a shorter BucketLimits::retention or UploadLimits::keep_runs, until the next call.
  // A bucket records it for the next cluster. While `paused`, nothing expires at all.
  void RetainAtLeast(Duration retention, bool paused);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_UPLOADER_H_
