#ifndef CORE_RAFT_PROGRESS_H_
#define CORE_RAFT_PROGRESS_H_

#include <cstddef>
#include <cstdint>
#include <deque>

#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/raft/types.h"

namespace jfs::raft {

// What a leader knows about one follower. It is in one of three states:
//
//   probe      The leader searches for the last entry that both logs have. It sends one append at a
//              time.
//   replicate  The logs agree up to next - 1. The leader sends appends without waiting for answers,
//              within a budget.
//   snapshot   The entries that the follower needs are gone. Nothing is sent until the transfer is
//              over.
//
// Invariants: match < next. Appends are in flight only in the state "replicate".
class Progress {
 public:
  enum class State : uint8_t { kProbe, kReplicate, kSnapshot };

  Progress(Member member, LogIndex next) : member_(member), next_(next) {}

  // ---- Identity: which disk and which run answers ----

  const Member& member() const { return member_; }
  // Returns the session in which the follower asks to be admitted. While it is not zero, the
  // follower's answers do not count.
  uint64_t session() const { return session_; }
  // Forgets everything about the follower, because another disk of the node, or another run of a
  // corrupt node, answers now.
  void Replace(Member member, uint64_t session, LogIndex next);
  // Sets whether the same disk and run still asks to be admitted. `session` is 0 once it has
  // learned of its admission. A late answer can set it back.
  void SetSession(uint64_t session);

  // Returns the session in which this disk and run has asked. Unlike session(), it stays after
  // the admission.
  uint64_t asked_session() const { return asked_session_; }
  // The kAdmit entry that this leader has proposed last for the follower.
  LogIndex admission_index;  // zero: none
  Micros admission_proposed_at;
  bool admission_committed = false;

  // ---- Replication ----

  State state() const { return state_; }
  LogIndex match() const { return match_; }
  LogIndex next() const { return next_; }
  LogIndex snapshot_pin() const { return snapshot_pin_; }

  // Returns whether an append may be sent now, within these budgets.
  bool MaySend(size_t max_messages, size_t max_bytes) const;
  // Records that an append with entries up to `last` was sent. `last` is next - 1 if it had none.
  void Sent(LogIndex last, size_t bytes);
  // Records that the follower has everything up to `index` on disk. Returns whether that is new.
  bool Acknowledged(LogIndex index);
  // Records that an append was refused, and that the logs may agree up to `agree`. Lowers match to
  // it if necessary. Returns whether something has to be sent again.
  bool Refused(LogIndex agree);
  // Records that the follower takes no entries for now. It will continue after `index`.
  void Busy(LogIndex index);
  // Allows another attempt after a heartbeat interval.
  void Resume();
  // Returns true if something is in flight, but nothing was acknowledged since the last call. Then
  // appends may be lost.
  bool Stalled();
  // Starts a new search after the last acknowledged entry.
  void Rewind();
  // Stops sending until the end of a snapshot transfer. The log keeps the entries after
  // `pin` meanwhile.
  void StartSnapshot(LogIndex pin);
  // Ends the transfer. `agree` only tells where to try next: match follows the follower's own
  // answers. After a failure, too, the follower may have everything up to there: perhaps only its
  // last answer was lost.
  void EndSnapshot(bool ok, LogIndex agree);

  // A snapshot is under way. It was ordered because of the state kSnapshot, or because the follower
  // has lost its own state. Then it takes entries meanwhile.
  bool snapshot_under_way = false;
  Micros snapshot_ordered;
  // After a failure, the next one waits until `snapshot_after`.
  Micros snapshot_after;
  Duration snapshot_pause = 0;

  // True while entries for this follower are read from disk. Nothing else is sent meanwhile.
  bool reading = false;

  // ---- Liveness ----

  Micros last_heard;
  Micros last_append;  // sent
  uint64_t round = 0;  // highest round answered
  // The highest round that any disk and run of the node has answered. Replace keeps it.
  uint64_t newest_round = 0;
  bool disk_low = false;
  Micros state_lost_until;  // until then, its last request for a state counts

  // See Raft::Digest.
  uint64_t Digest() const;
  size_t in_flight_messages() const { return in_flight_.size(); }
  size_t in_flight_bytes() const { return in_flight_bytes_; }

 private:
  void BecomeProbe(LogIndex next);

  struct InFlight {
    LogIndex last;
    size_t bytes;
  };

  Member member_;
  uint64_t session_ = 0;
  uint64_t asked_session_ = 0;
  State state_ = State::kProbe;
  LogIndex match_;
  LogIndex next_;
  LogIndex snapshot_pin_;
  bool held_ = false;        // probe sent, busy, or a transfer failed: wait for an answer or Resume
  bool progressed_ = false;  // acknowledged something since the last Stalled
  std::deque<InFlight> in_flight_;
  size_t in_flight_bytes_ = 0;
};

}  // namespace jfs::raft

#endif  // CORE_RAFT_PROGRESS_H_
