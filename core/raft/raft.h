#ifndef CORE_RAFT_RAFT_H_
#define CORE_RAFT_RAFT_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/base/buggify.h"
#include "core/base/identity.h"
#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/raft/io.h"
#include "core/raft/types.h"

// One Raft peer as a pure state machine. It has no clock, disk, socket or thread, and no global
// randomness. Section numbers in comments are those of Ongaro's dissertation (2014), unless another
// source is named. One caller at a time.
namespace jfs::raft {

// After a follower has heard from a leader, it votes for no other candidate for at least this long.
// A restart in between changes nothing about that. The leader's lease relies on it.
//
// This is a constant of the protocol, because election timeouts can differ between masters: for
// example, while the setting is changed on one master after the other.
inline constexpr Duration kLeasePromise = 300 * kMillisecond;

struct Config {
  NodeId self;
  Incarnation incarnation;              // of this node's disk
  std::vector<NodeId> initial_members;  // sorted; `self` is among them, unless it `joins`
  // With an empty disk, this node waits to hear of its cluster, and never forms one.
  bool joins = false;
  // Address::peer of this node. An empty disk takes no place that has another one. Empty: any.
  std::string address;

  // The election timeout is drawn in [election_timeout, 2 * election_timeout).
  // REQUIRES: election_timeout >= kLeasePromise.
  Duration election_timeout = 1'000 * kMillisecond;
  Duration heartbeat_interval = 100 * kMillisecond;
  // A leader gives up if no majority has answered for an election timeout, and so many heartbeats
  // were sent since the last answers. With little CPU time it sends few of them, and the
  // others may have as little.
  uint32_t unanswered_heartbeats = 5;
  // The rates of any two clocks may differ by this much, in parts per million. It shortens the
  // leader's lease.
  uint64_t clock_drift_ppm = 50'000;
  // If the disk has orders and completes none for so long, a leader tries to hand over leadership,
  // and steps down if that fails. A follower does not campaign meanwhile.
  Duration slow_disk = 1'000 * kMillisecond;

  // A follower that the majority does not need gets entries only once in this time. So it has the
  // work of a step, a write and an answer for many of them. It is another follower as soon as a
  // quicker one falls behind. 0: every follower gets each entry at once.
  Duration spare_append_interval = 0;

  // A new master gets its vote no sooner than this after its admission. Meanwhile clients and data
  // servers learn its address.
  Duration promotion_delay = 0;
  // A change of the voters counts on the followers that have answered within this time. 0: the
  // election timeout.
  Duration alive_within = 0;

  // Budgets in charged bytes.
  size_t uncommitted_bytes = size_t{64} << 20;
  size_t in_flight_bytes = size_t{8} << 20;   // per follower
  size_t in_flight_messages = 64;             // per follower
  size_t unapplied_bytes = size_t{64} << 20;  // committed, not yet applied
  size_t unstable_bytes = size_t{64} << 20;   // of a follower: accepted, not yet durable
  size_t append_bytes = size_t{1} << 20;      // entries in one message
  size_t cached_bytes = size_t{64} << 20;     // applied and durable entries kept in memory
  bool caches_without_followers = true;
  size_t snapshot_pin_bytes = size_t{256} << 20;  // log kept for followers that need it
  // The log keeps at least this much, even if the durable state includes it. So a follower that is
  // only slightly behind needs no snapshot. Simulations that want snapshots use a small value.
  size_t trailing_bytes = size_t{1} << 20;

  Buggify buggify;
  PlantedBugs bugs;
  // False only in campaigns that measure which planted bugs the simulator's oracles find
  // by themselves.
  bool check_invariants = true;
};

// What the previous run made durable, as core/log recovered it.
struct Recovered {
  HardState hard_state;
  // The last entry before the log: `entries` start at base.index + 1.
  EntryId base;
  std::vector<Entry> entries;
  // The state machine has applied everything up to this entry. REQUIRES: base.index <= applied <=
  // last index, and the log has the entry.
  //
  // After a crash the log may lack it. The log can be shorter than the state. Or it can still end
  // with entries of another term, which were about to be overwritten. Then the caller must first
  // restart the log at the state: `base` is the state's last entry, and `entries` is empty.
  LogIndex applied;
  Term applied_term;  // zero if unknown: then it is not compared
  // The log found rot, or its disk is new to a formed cluster: see HardState::recovering.
  bool corrupt = false;
  // The disk may have lost promises, because it has a copy. This node is then recovering, but its
  // disk does not say so: the caller sets this again until the node is formed and counts.
  bool copied = false;
  // The state machine has nothing of what it had applied: see StateLost. `applied` is then the
  // base.
  bool state_lost = false;
  // The disk does not have `hard_state` as it is here.
  bool hard_state_changed = false;
};

struct FollowerStatus {
  NodeId node;
  LogIndex match;
  LogIndex next;
  bool counts = false;      // its disk is admitted
  bool state_lost = false;  // it has asked for a state
  bool snapshotting = false;
  bool alive = false;  // it is admitted, takes entries, and has answered lately
  Micros last_heard;
};

// The part of Status that drivers need all the time.
struct RoleSummary {
  Role role = Role::kForming;
  Term term;
  NodeId leader;            // NodeId{} if unknown
  bool ready = false;       // leader with an entry of its own term committed
  bool recovering = false;  // see HardState::recovering
  LeadershipEnd last_end = LeadershipEnd::kNone;
  // Leader: the next step refuses proposals, except those that make room. See
  // Proposed::makes_room.
  bool disks_low = false;
  bool removed = false;   // this node is no member any more, and never will be
  uint64_t revision = 0;  // of the committed Configuration
};

struct Status {
  Role role = Role::kForming;
  Term term;
  NodeId voted_for;
  NodeId leader;  // NodeId{} if unknown
  LogIndex commit;
  LogIndex applied;
  LogIndex durable;  // last index on this node's disk
  LogIndex last_index;
  Term last_term;
  LogIndex first_index;  // first entry still in the log
  bool recovering = false;
  bool state_lost = false;  // see StateLost
  bool ready = false;       // leader with an entry of its own term committed
  bool disk_low = false;
  bool transferring = false;
  bool removed = false;  // see RoleSummary
  // Forming: this node brings entries of an earlier cluster, but `rival` does so, too, or is a
  // member of another cluster. So none is formed until an operator decides. NodeId{}: none.
  NodeId rival;
  // A member that brings entries for another cluster than the one that this node has locked or
  // formed. That cluster cannot form while this node keeps its disk. NodeId{}: none was heard.
  NodeId founder;
  std::vector<NodeId> missing;  // forming: members that this node has not heard yet
  Membership membership;
  std::vector<FollowerStatus> followers;  // leader only
  size_t uncommitted_bytes = 0;
  size_t cached_bytes = 0;
};

class Raft {
 public:
  // `seed` is the only source of randomness. No step may have an earlier time than `now`. REQUIRES:
  // recovered.entries is contiguous from base.index + 1, terms do not fall and none
  // exceeds hard_state.term.
  Raft(Config config, Recovered recovered, Micros now, uint64_t seed);
  ~Raft();
  // Only for searches that try several futures of one state.
  Raft(const Raft& other);
  Raft(Raft&& other) noexcept;
  Raft& operator=(const Raft&) = delete;

  // Handles one input and returns what the caller must do now (see Output). REQUIRES: `now` never
  // goes back. Stale messages, proposals to a follower and the like are normal: the Output answers
  // them. An input that no correct caller can send, such as Durable for an unknown token, fails
  // a CHECK.
  [[nodiscard]] Output Step(Micros now, const Input& input);

  // Returns whether a read that was allowed by lease may still be answered at `now`. Call it when
  // the answer leaves.
  bool LeaseValid(Micros now) const;

  // Returns the entry at `index`, or null if it is not in memory. Valid until the next Step. A
  // committed entry is in memory at least until it is reported as Applied.
  const Entry* entry(LogIndex index) const;

  RoleSummary role_summary() const;
  const Membership& membership() const;
  // Returns a copy of everything that status pages and oracles show or check.
  Status status() const;
  // Does the same with the memory that `status` has already.
  void ReadStatus(Status* status) const;
  // Returns a hash of all that this peer remembers, except times and random numbers. So two peers
  // with equal digests behave alike if their timers have run out. For the exhaustive search.
  // REQUIRES: the cluster is formed.
  uint64_t Digest() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace jfs::raft

#endif  // CORE_RAFT_RAFT_H_
