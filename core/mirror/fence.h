#ifndef CORE_MIRROR_FENCE_H_
#define CORE_MIRROR_FENCE_H_

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/mirror/io.h"

// The fence names the cluster that may write the mirror, and says how far the mirror goes
// (docs/internals/formats/mirror.md). Each change is a compare-and-set of `revision`. So a request
// that arrives late, or comes from a writer that was replaced, changes nothing.
namespace jfs::mirror {

enum class FenceState : uint8_t { kOpen = 1, kSealed = 2 };

// ---- Parts of a fence in a bucket (docs/internals/formats/bucket-mirror.md); empty otherwise ----

// Names a table or a manifest. Later ones have greater ids.
struct CheckpointId {
  uint64_t writer = 0;  // the revision of its writer's first slot; 0: none
  uint64_t number = 0;
  uint64_t hash = 0;      // of its bytes
  uint64_t position = 0;  // at which its checkpoint began
  friend auto operator<=>(const CheckpointId&, const CheckpointId&) = default;
};

// The runs in the slots from revision `begin` to `end`, as far as the sequence `last`.
struct SlotSpan {
  uint64_t begin = 0, end = 0;
  uint64_t last = 0;
  friend bool operator==(const SlotSpan&, const SlotSpan&) = default;
};

// The oldest slot to whose state a recovery is promised.
struct Floor {
  uint64_t revision = 0;
  uint64_t position = 0;   // 0: none is promised but the newest
  WallMillis changed;      // the other fields are those of that slot
  uint64_t keep_from = 0;  // the oldest slot that it needs
  CheckpointId manifest;
  uint64_t stored = 0;
  friend bool operator==(const Floor&, const Floor&) = default;
};

// Two successive slots whose times are far apart: an outage, or a step of the clock.
struct ClockJump {
  uint64_t revision = 0;  // of the second one
  WallMillis from, to;
  friend bool operator==(const ClockJump&, const ClockJump&) = default;
};

struct SlotInfo {
  uint64_t mirror = 0;          // the same in all slots of a mirror, and not 0
  uint64_t previous = 0;        // the hash of the header before
  uint64_t first = 0;           // the revision of this writer's first slot
  uint64_t previous_first = 0;  // and of the previous writer's
  WallMillis written;           // by the writer's clock
  WallMillis changed;           // since then the namespace has had this state
  uint64_t lineage = 0;         // the highest so far
  uint64_t branched = 0;        // the last slot with which a cluster has gone back
  Floor floor;
  uint64_t swept = 0;                    // below this revision, only first slots are left
  uint64_t stored = 0;                   // bytes of all runs and checkpoints so far
  uint64_t run_bytes = 0, run_hash = 0;  // of the packed run in this slot, if any
  bool secured = false;                  // its writer authenticates clients
  // The retention that the masters have agreed on. While it is 0, the rest is not stored.
  Duration retention = 0;
  Duration grace = 0;            // nothing expires for so much longer (bucket/retention.h)
  std::vector<ClockJump> jumps;  // the last few above the floor
  friend bool operator==(const SlotInfo&, const SlotInfo&) = default;
};

// ---- The fence ----

// How far one copy of the state goes. A mirror has one, and a second one during a backfill.
struct CopyEnd {
  // The number of the copy: 1 for the first, and then the revision of the fence with which it
  // began. So no number is used twice. It says which rows and which table the copy has (tables.h).
  uint64_t copy = 1;
  // The generation, on this mirror, of the cluster that writes the copy.
  uint64_t lineage = 1;
  // The journal has every mutation up to sequence `last`. `chain` is the chain over all outbox rows
  // up to there (core/outbox).
  uint64_t last = 0;
  uint64_t chain = 0;
  Carried carried;  // as of `last`
  // The data table has every mutation up to sequence `checkpoint`, and the chain there.
  uint64_t checkpoint = 0;
  uint64_t checkpoint_chain = 0;
  // In a bucket: the manifest that takes the place of the data table, and the journal after it.
  CheckpointId manifest;
  std::vector<SlotSpan> spans;
  friend bool operator==(const CopyEnd&, const CopyEnd&) = default;
};

// A copy that a backfill has not completed yet.
struct Filling {
  // The data table has the rows of the state with keys up to this one, so many.
  std::string through;
  uint64_t rows = 0;
  // What a recovery reads until the new copy is complete. Nothing: there was no mirror before.
  std::optional<CopyEnd> before;
  friend bool operator==(const Filling&, const Filling&) = default;
};

struct Fence : CopyEnd {
  // Counts the changes of the fence.
  uint64_t revision = 1;
  FenceState state = FenceState::kOpen;
  // The id, as text, of the cluster that writes the mirror (kOpen) or wrote it last (kSealed).
  std::string cluster;
  // The Raft term of that cluster's leader.
  uint64_t term = 0;
  // The first mutation in the journal, if the copy began with a backfill. Otherwise 0.
  uint64_t begins = 0;
  std::optional<Filling> filling;
  // How many parts of the run after `last` are in the journal. The run counts only when all are
  // there.
  uint64_t parts = 0;
  // Counts heartbeat of a writer that has nothing to write.
  uint64_t touches = 0;
  // The writer has given its place up. Another master may take it at once.
  bool vacant = false;
  // Not 0: the writer has a lease, because the journal is the log of its cluster. Each attempt to
  // lead has another number.
  uint64_t holder = 0;
  // With a holder: the journal has every run after this sequence, and these runs have every row of
  // the state. It is not beyond the checkpoint once there is such a run.
  uint64_t kept_after = 0;
  SlotInfo slot;

  bool in_bucket() const { return slot.mirror != 0; }
  friend bool operator==(const Fence&, const Fence&) = default;
};

// The moment that a recovery goes to. At most one is set; none: the end of the mirror.
struct RecoveryTarget {
  std::optional<uint64_t> position;
  std::optional<WallMillis> time;
};

// Returns whether the journal is the log of a cluster, so that a master can follow it and go on.
bool IsLog(const Fence& fence);

// Replaces the end of the fence by an earlier one, which may be that of an earlier copy.
void GoBackTo(const CopyEnd& end, Fence* fence);

// Returns the fence as a recovery must read it: without a backfill that is not complete. Returns
// nothing if there is no complete copy.
std::optional<Fence> ReadableCopy(const Fence& fence);

// Returns a text for messages: "open, lineage 2, cluster 00c0ffee, term 7, sequence 120, applied up
// to 100".
std::string FormatFence(const Fence& fence);

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_FENCE_H_
