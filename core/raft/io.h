#ifndef CORE_RAFT_IO_H_
#define CORE_RAFT_IO_H_

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/time.h"
#include "core/raft/message.h"
#include "core/raft/reconfiguration.h"
#include "core/raft/types.h"

// The inputs and outputs of one Raft peer. Times are the driver's monotonic microseconds.
namespace jfs::raft {

// Numbers the Persist orders of one run of the process, from 1, without gaps. They complete in
// order.
using PersistToken = StrongInt<struct PersistTokenTag>;
// Chosen by the caller, unique within one run of the process.
using ProposalId = StrongInt<struct ProposalIdTag>;
using ReadId = StrongInt<struct ReadIdTag>;

// ---- Inputs ----

// Time has passed; nothing else happened.
struct Tick {};

// A message from a peer. The driver has decoded it without error, and it is addressed to this node.
struct Received {
  Message message;
};

// Commands to replicate, in this order. Either all of them are accepted or none.
struct Proposed {
  ProposalId id;
  std::vector<SharedBytes> commands;
  // They lead to less data. So they are accepted while disks are low.
  bool makes_room = false;
};

// The Persist order `token` and all orders before it are on disk. `last` and `term` name the last
// entry that it wrote; they are zero if it had no entries. (By now the log may have another entry
// at that index.)
struct Durable {
  PersistToken token;
  Term term;
  LogIndex last;
};

// The state machine has applied everything up to `index`.
struct Applied {
  LogIndex index;
  bool record = false;  // in HardState::committed, which earlier releases cannot read
};

// Asks which index must be applied before a read is served. kLease is answered at once while the
// leader's lease is valid, and otherwise after a round of heartbeats. kConfirm always takes
// a round.
struct ReadRequested {
  enum class Kind : uint8_t { kLease, kConfirm };
  ReadId id;
  Kind kind = Kind::kLease;
  // Set: clients wait at this follower. It gets its entries now, even if it is a spare one (see
  // Config::spare_append_interval).
  NodeId for_follower = {};
};

// The durable state includes everything up to `through`. So the peer may drop these entries, except
// those that it keeps for followers. REQUIRES: through.index <= last applied.
struct StateDurable {
  EntryId through;
  // The entries up to here take too much of the disk. Config::trailing_bytes does not keep them.
  LogIndex excess_through = {};
};

// A transfer that SendSnapshot asked for has ended. If `ok`, the follower has installed the
// snapshot, which ends with `at`.
struct SnapshotSent {
  NodeId to;
  bool ok = false;
  EntryId at;
};

// A snapshot has replaced this node's state, and is durable. `at` is the last entry that it
// includes. If the log has this entry, the entries after it stay. Otherwise the whole log is void.
// Entries after `at` that were already reported as committed are not reported again. REQUIRES:
// at.index >= everything reported as Applied.
struct SnapshotInstalled {
  EntryId at;
  Membership membership;
};

// The state machine has lost what it had applied, but the log is good. So this node keeps its vote,
// and takes and acknowledges entries. It leads only if nobody else can, and then hands leadership
// over as soon as another node has all entries. SnapshotInstalled ends this.
struct StateLost {};

// A follower has lost its state (see StateLost), and asks for a snapshot. It repeats this at least
// once a minute. No leadership is handed to it until SnapshotSent says that it has a new one.
struct FollowerLostState {
  NodeId follower;
};

// The entries that ReadLog asked for, read from disk. Empty if the log no longer has them.
struct LogRead {
  NodeId for_follower;
  std::vector<Entry> entries;
};

// The free disk space has crossed the threshold.
struct DiskSpace {
  bool low = false;
};

// Asks this node to hand leadership to `to`, or to the best follower if `to` is NodeId{}. Does
// nothing unless this node is the leader.
struct TransferLeadership {
  NodeId to;
};

// A new master is not fit to lead. Config::promotion_delay begins again.
struct DelayPromotion {};

// The process of `peer` seems to have ended. If it is the leader, this node waits only for its
// lease, and not for an election timeout. Safety does not depend on this being true. Repeat it for
// as long as it holds, because any message of that leader revokes it.
struct PeerGone {
  NodeId peer;
};

using Input = std::variant<Tick, Received, Proposed, Durable, Applied, ReadRequested, StateDurable,
                           SnapshotSent, SnapshotInstalled, StateLost, FollowerLostState, LogRead,
                           DiskSpace, TransferLeadership, ChangeRequest, DelayPromotion, PeerGone>;

// ---- Outputs ----

// One unit for the log: durable as a whole or not at all. The log takes it in this order:
//
//   1. `reset_to`: all entries are void. `truncate_from`: all entries from this index on are void.
//      At most one of the two is set.
//   2. `entries` are appended.
//   3. `hard_state`, if set, replaces the one before.
struct Persist {
  PersistToken token;
  std::optional<HardState> hard_state;
  // Set after the installation of a snapshot whose last entry is not in the log. The log starts
  // again after this entry. (If the log has the entry, the entries after it stay, and nothing
  // is reset.)
  std::optional<EntryId> reset_to;
  std::optional<LogIndex> truncate_from;
  std::vector<Entry> entries;
};

struct ProposalOutcome {
  enum class Fate : uint8_t {
    kCommitted,  // all commands are committed at [first, first + count) in `term`
    kDropped,    // will never be committed; safe to propose again
    kUnknown,    // leadership was lost while it was under way
  };
  enum class Reason : uint8_t { kNone, kNotLeader, kBusy, kDiskLow, kTransferring, kOverwritten };
  ProposalId id;
  Fate fate = Fate::kDropped;
  Reason reason = Reason::kNone;
  Term term;
  LogIndex first;
};

struct ReadOutcome {
  ReadId id;
  bool ready = false;     // false: not leader, or leadership could not be confirmed
  bool by_lease = false;  // check LeaseValid() again when the answer leaves
  LogIndex index;         // serve when applied >= index
};

// Asks the driver to send a snapshot to `to`, because the log no longer has the entries that it
// needs, or because it has lost its state. Answer with SnapshotSent when the transfer is over.
// Until then the log drops no entries, unless it exceeds Config::snapshot_pin_bytes.
struct SendSnapshot {
  NodeId to;
};

// Asks for entries that a follower needs and that are no longer in memory. Answer with LogRead.
struct ReadLog {
  NodeId for_follower;
  IndexRange range;
  size_t max_bytes = 0;
};

// What the caller must do after a step. Safety depends on these rules:
//
//   - `persist` goes to the log.
//   - `send` may leave at once.
//   - `after_durable` leaves only once the order `after` is durable, which can be an earlier order
//     than `persist`. If the process dies before that, these messages must never leave.
//   - `committed` may be applied at once, in order.
struct Output {
  std::optional<Persist> persist;
  std::vector<Message> send;
  PersistToken after;  // zero: after_durable may leave at once
  std::vector<Message> after_durable;
  IndexRange committed;
  std::vector<ProposalOutcome> proposals;
  std::vector<ReadOutcome> reads;
  std::optional<ChangeOutcome> change;  // of the ChangeRequest of this step
  std::vector<SendSnapshot> send_snapshots;
  std::vector<ReadLog> read_log;
  // The log on disk may drop entries below this index. It never decreases. Zero: no news.
  LogIndex compact_below;
  Term compact_term;  // of the entry just below compact_below
  // The leader has another entry at an index that this peer has committed. That takes a majority
  // of disks that have lost durable writes unnoticed. The append was dropped.
  bool contradicted = false;
  // Call Step(Tick) no later than this.
  Micros next_deadline = kNever;
};

}  // namespace jfs::raft

#endif  // CORE_RAFT_IO_H_
