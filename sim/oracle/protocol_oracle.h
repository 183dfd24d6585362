#ifndef SIM_ORACLE_PROTOCOL_ORACLE_H_
#define SIM_ORACLE_PROTOCOL_ORACLE_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"

#include "core/base/identity.h"
#include "core/raft/message.h"
#include "core/raft/types.h"
#include "sim/oracle/voter_sets.h"

namespace jfs::sim {

// Checks the promises that Raft's messages make, in the Raft tier and in whole clusters. Each
// function can throw a Violation. A copy goes on by itself.
class ProtocolOracle {
 public:
  static constexpr size_t kMostMasters = 8;

  // Call it when a message leaves.
  void SeeMessage(const raft::Message& message);
  // Returns whether the message gives a vote, which must be on its sender's disk by then.
  static bool IsVote(const raft::Message& message);
  static void CheckVoteIsDurable(NodeId voter, raft::Term term, NodeId candidate,
                                 const raft::HardState& durable);
  // Call it after each step of a leader. Returns true for the first one in its term.
  bool SeeLeader(NodeId leader, raft::Term term,
                 absl::FunctionRef<std::vector<MasterSet>()> voter_sets);
  // `previous` is the term of the entry before it in the log of `master`; zero: unknown.
  void SeeEntry(NodeId master, const raft::Entry& entry, raft::Term previous);

  // Returns whether a later term has a leader. Then no lease of this one may be valid.
  bool IsSuperseded(raft::Term term) const { return term < newest_led_; }
  [[noreturn]] void BlameLease(NodeId leader, raft::Term term) const;

  // Returns a hash of all that this oracle remembers.
  uint64_t Digest() const;

 private:
  // By master, where it is an array.
  struct TermRecord {
    NodeId leader;
    uint64_t round = 0;                          // of the last heartbeat
    std::array<uint8_t, kMostMasters> voters{};  // a bit for each master whose vote has left
    std::array<raft::LogIndex, kMostMasters> acknowledged{};
  };
  struct Written {
    raft::Entry entry;
    raft::Term previous;
  };

  TermRecord& RecordOf(raft::Term term);

  std::vector<TermRecord> terms_;
  raft::Term newest_led_;
  std::vector<Written> written_;  // the latest ones
};

}  // namespace jfs::sim

#endif  // SIM_ORACLE_PROTOCOL_ORACLE_H_
