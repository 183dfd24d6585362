#ifndef SIM_RAFT_TIER_ORACLE_H_
#define SIM_RAFT_TIER_ORACLE_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "core/raft/io.h"
#include "sim/oracle/protocol_oracle.h"
#include "sim/raft_tier/peer.h"

namespace jfs::sim::raft_tier {

// Checks the safety of Raft from outside: by the outputs of the masters, and by their disks. Each
// function can throw a Violation. A copy goes on by itself.
class Oracle {
 public:
  explicit Oracle(const Setup& setup)
      : initial_masters_(setup.masters), configuration_(FirstMembership(setup).configuration) {}

  // Returns an input that this oracle will follow.
  raft::Proposed MakeProposal(uint64_t commands);
  raft::ReadRequested MakeRead(raft::ReadRequested::Kind kind);

  // Call it after each step of `peer`, before the output is carried out.
  void SeeStep(const Peers& peers, const Peer& peer, const raft::Output& output);
  // Call it when a message leaves.
  void SeeMessage(const Peer& from, const raft::Message& message);
  // Call it before the disk takes a write.
  void SeeWrite(const Peer& peer, const Write& write) const;
  // `now` is the time of the master's clock.
  void CheckLease(const Peer& peer, Micros now) const;

  // Returns the last index that some master has committed.
  raft::LogIndex committed() const { return raft::LogIndex(committed_.size()); }
  // REQUIRES: index <= committed().
  raft::EntryId CommittedAt(raft::LogIndex index) const;
  // Returns the index of the last proposal that was reported as committed.
  raft::LogIndex acknowledged() const { return acknowledged_; }
  // Returns the newest committed one.
  const raft::Configuration& configuration() const { return configuration_; }
  uint64_t reads_served() const { return reads_served_; }
  // Returns a hash of all that this oracle remembers.
  uint64_t Digest() const;

 private:
  struct Committed {
    raft::Entry entry;
    raft::Term in;  // of the master that committed it first
  };

  void SeeLeader(const Peer& leader);
  void SeeMembership(const Peer& peer) const;
  void SeeProposedChange(const Peer& leader, const raft::Entry& entry) const;
  void SeeCommit(const Peers& peers, const Peer& peer, raft::LogIndex index);
  void SeeFate(const raft::ProposalOutcome& outcome);
  static void CheckVote(const Peer& voter, raft::Term term, NodeId candidate);
  void CheckNotDropped(const raft::Entry& committed) const;

  size_t initial_masters_;
  raft::Configuration configuration_;
  std::vector<Committed> committed_;
  ProtocolOracle protocol_;
  std::vector<std::optional<raft::ProposalOutcome::Fate>> fates_;  // by proposal
  std::vector<raft::LogIndex> read_floors_;  // by read: what was committed when it came
  raft::LogIndex acknowledged_;
  uint64_t reads_served_ = 0;
};

}  // namespace jfs::sim::raft_tier

#endif  // SIM_RAFT_TIER_ORACLE_H_
