#ifndef CORE_RAFT_TYPES_H_
#define CORE_RAFT_TYPES_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/identity.h"
#include "core/base/strong_int.h"

namespace jfs::raft {

// Raft terms and indices count from 1; zero means "none" (before the first entry).
using Term = StrongInt<struct TermTag>;
using LogIndex = StrongInt<struct LogIndexTag>;

// What an entry is for. The log stores these numbers and peers send them, so a number is never
// used again.
enum class EntryKind : uint8_t {
  kNoop = 1,           // first entry of a term (dissertation 6.4); empty payload
  kCommand = 2,        // payload for the state machine
  kAdmit = 3,          // payload is an encoded Admission: from here on that disk votes
  kConfiguration = 4,  // payload is an encoded Configuration, which replaces the one before
};

struct Entry {
  Term term;
  LogIndex index;
  EntryKind kind = EntryKind::kNoop;
  SharedBytes payload;

  // Returns the bytes that the entry takes of every byte budget.
  size_t charged_bytes() const { return payload.size() + 64; }
  friend bool operator==(const Entry&, const Entry&) = default;
};

// One master as the cluster knows it: its number, and the disk whose votes and
// acknowledgements count.
struct Member {
  NodeId node;
  Incarnation incarnation;
  friend bool operator==(const Member&, const Member&) = default;
};

// Names one entry of the Raft log. If two logs have the same entry, everything before it is the
// same, too. A state or a snapshot is named by the last entry that it includes.
struct EntryId {
  LogIndex index;
  Term term;
  friend bool operator==(const EntryId&, const EntryId&) = default;
};

// Where the other masters and the clients reach a master, each as host:port. Raft only compares
// them.
struct Address {
  static constexpr size_t kMaxBytes = 300;  // of each
  std::string peer, client;
  friend bool operator==(const Address&, const Address&) = default;
};

// What the change that is under way does to a master. These numbers are stored.
enum class Transition : uint8_t { kNone, kJoinsAsVoter, kJoinsAsLearner, kLeaves };

struct Server {
  NodeId node;
  bool voter = true;  // otherwise a learner
  Transition transition = Transition::kNone;
  Address address = {};

  bool joins() const {
    return transition == Transition::kJoinsAsVoter || transition == Transition::kJoinsAsLearner;
  }
  friend bool operator==(const Server&, const Server&) = default;
};

// The masters of a cluster whose set was changed (reconfiguration.h). Until then it is empty: all
// members vote, and their addresses are those of the configuration files.
struct Configuration {
  static constexpr size_t kMaxServers = 16;
  static constexpr size_t kMaxRemoved = kMaxServers;

  uint64_t revision = 0;             // counts the kConfiguration entries
  NodeId last_node;                  // the highest one ever used
  bool switched = false;             // the change that is under way has exchanged the voters
  std::vector<Server> servers = {};  // sorted by node
  std::vector<Server> removed = {};  // the latest ones, so that they can be told

  // Returns null if `node` is not among `servers`.
  const Server* Find(NodeId node) const;
  std::vector<NodeId> voters() const;
  bool changing() const;
  friend bool operator==(const Configuration&, const Configuration&) = default;
};

// The members of the cluster, sorted by node. Formation makes this record. Admissions and
// configurations change it when they are committed.
struct Membership {
  ClusterId cluster;
  // The last such entry that this record includes. Before the first one, it is the last entry
  // that the cluster began with; zeros if it began with nothing. The entry is committed. So a log
  // that has it has it committed, and a log that ends before it lacks something committed.
  //
  // If a record has these numbers and is not formed, the disk brings entries of an earlier cluster.
  // A new cluster will begin with them (see formation.h).
  LogIndex as_of;
  Term as_of_term;
  std::vector<Member> members;  // the incarnation is zero until a new one is admitted
  Configuration configuration = {};

  bool formed() const { return cluster != ClusterId{}; }
  EntryId as_of_entry() const { return {.index = as_of, .term = as_of_term}; }
  // Returns whether `member`'s disk is the admitted one of its node.
  bool Contains(const Member& member) const;
  bool Includes(NodeId node) const;
  bool WasRemoved(NodeId node) const { return node <= configuration.last_node && !Includes(node); }
  bool IsVoter(NodeId node) const;
  std::vector<NodeId> voters() const;
  // Replaces the configuration. Members that stay keep their disks.
  void Reconfigure(Configuration next);
  friend bool operator==(const Membership&, const Membership&) = default;
};

// Payload of a kAdmit entry. Once the entry is committed, votes and acknowledgements of `member`
// count. `session` is the number that the node sent when it asked for admission. By it the node
// knows that the entry was proposed after it asked: an older one does not admit it
// again (docs/internals/decisions/0006-admission.md).
struct Admission {
  Member member;
  uint64_t session = 0;
  friend bool operator==(const Admission&, const Admission&) = default;
};

// What must survive a crash besides the entries. It is small, so every batch of the log has all
// of it.
struct HardState {
  Term term;
  NodeId voted_for;
  Membership membership;  // empty until formed
  // The record that this node has locked during formation (see formation.h). It does not change
  // until the cluster is formed, and is then cleared.
  Membership locked;
  // True if the disk has lost promises: it is new to the cluster, or its log has rotted. The node
  // then gives no votes, and its acknowledgements do not count, until it is admitted again. This is
  // stored, so that it survives restarts.
  bool recovering = false;
  // A recent entry that was committed, or none. Raft itself does not need it. It keeps a node that
  // has crashed from giving up committed entries for a majority whose disks were rolled back.
  EntryId committed;
  friend bool operator==(const HardState&, const HardState&) = default;
};

// A half-open range of indices [first, end).
struct IndexRange {
  LogIndex first;
  LogIndex end;
  bool empty() const { return first >= end; }
  friend bool operator==(const IndexRange&, const IndexRange&) = default;
};

// Why this node does not lead any more.
enum class LeadershipEnd : uint8_t {
  kNone,        // it has not led, or it leads
  kNewerTerm,   // another node has a newer term
  kHandedOver,  // it told another node to campaign
  kNoMajority,  // no majority has answered for an election timeout
  kSlowDisk,    // its disk completes no writes, and nobody took over
  kReplaced,    // another disk has taken the place of this one
};

enum class Role : uint8_t { kForming, kFollower, kPreCandidate, kCandidate, kLeader };

}  // namespace jfs::raft

#endif  // CORE_RAFT_TYPES_H_
