#ifndef CORE_RAFT_MESSAGE_H_
#define CORE_RAFT_MESSAGE_H_

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/raft/types.h"

namespace jfs::raft {

// Masters send this until they know the members of their cluster. Every node answers it, formed or
// not. formation.h explains how a cluster is formed. Later it spreads a changed configuration to
// masters that do not get it from the log: new ones, removed ones, and those that were away.
struct Hello {
  bool answer = false;  // true for an answer, which gets no answer itself
  Membership locked;    // the record that the sender has locked; empty: none
  Membership formed;    // the members of the sender's cluster; empty: not formed
};

struct VoteRequest {
  bool pre_vote = false;  // only asks whether the receiver would vote (dissertation 9.6)
  // The leader asked the sender to campaign. So the receiver may vote although it has just heard
  // from that leader (3.10).
  bool transfer = false;
  LogIndex last_index;
  Term last_term;
};

struct VoteReply {
  bool pre_vote = false;
  bool granted = false;
  // The last entry that the voter knows to be committed. A candidate that has this entry learns
  // that it is committed, with any admission before it. Otherwise the only node with a complete log
  // might never count the vote of a disk that was admitted again.
  EntryId commit;
};

// Entries for one follower. Without entries it still asks whether the logs agree up to the
// previous entry.
struct AppendRequest {
  LogIndex previous_index;
  Term previous_term;
  LogIndex commit;             // the leader's; the receiver commits only what it has compared
  uint64_t round = 0;          // the leader's latest round (see rounds.h); the reply repeats it
  std::vector<Entry> entries;  // consecutive from previous_index + 1
};

struct AppendReply {
  bool accepted = false;
  // If accepted: all entries up to here agree with the leader's, and are on the sender's disk. If
  // refused: the previous entry did not match; try again at this index or below.
  LogIndex match;
  // If refused: the term of the sender's entry at `match`, so that the leader can skip whole terms
  // (paper 5.3).
  Term match_term;
  uint64_t round = 0;
  // The sender has too many entries that are not yet durable or applied. Wait, then go on
  // after `match`.
  bool busy = false;
  // The sender's disk is almost full. The leader refuses proposals while a majority says so.
  bool disk_low = false;
  // Not zero: the sender has an empty or corrupt disk, and asks to be admitted under this number.
  // This reply must then not count towards any majority.
  uint64_t admission_session = 0;
};

// Shows that the leader is alive, and carries its round. It does not compare the logs. Appends use
// another connection, so it never waits for them.
struct Heartbeat {
  LogIndex commit;  // min(leader's commit, what the receiver is known to hold)
  uint64_t round = 0;
};

struct HeartbeatReply {
  uint64_t round = 0;
  bool disk_low = false;
  uint64_t admission_session = 0;
};

// The leader tells an up-to-date follower to campaign at once (dissertation 3.10).
struct TimeoutNow {};

using Body = std::variant<Hello, VoteRequest, VoteReply, AppendRequest, AppendReply, Heartbeat,
                          HeartbeatReply, TimeoutNow>;

// A message between peers. `cluster` is empty until the sender is formed; a message of another
// cluster is dropped.
struct Message {
  Member from;
  NodeId to;
  ClusterId cluster;
  Term term;  // the sender's; a pre-vote and its grant carry the term they are about
  Body body;
};

}  // namespace jfs::raft

#endif  // CORE_RAFT_MESSAGE_H_
