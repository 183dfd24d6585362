#ifndef CORE_NODE_TESTING_RECOVERED_DISK_H_
#define CORE_NODE_TESTING_RECOVERED_DISK_H_

#include <cstdint>
#include <vector>

#include "core/log/log.h"
#include "core/node/startup/applied_row.h"
#include "core/raft/codec.h"
#include "core/raft/types.h"

// What a start finds on the disk of a master, for tests of the decisions about it.
namespace jfs::node {

inline raft::Membership Formed() {
  raft::Membership membership;
  membership.cluster = ClusterId(9);
  membership.members = {{NodeId(1), Incarnation(11)}, {NodeId(2), Incarnation(12)}};
  return membership;
}

inline raft::HardState TermAndVote(uint64_t term, uint64_t vote) {
  raft::HardState state;
  state.term = raft::Term(term);
  state.voted_for = NodeId(vote);
  state.membership = Formed();
  return state;
}

// Returns a log with no-ops of these terms after a base.
inline log::RecoveredLog LogWith(uint64_t base, uint64_t base_term,
                                 const std::vector<uint64_t>& terms,
                                 const raft::HardState& hard_state) {
  log::RecoveredLog log;
  log.existed = true;
  log.hard_state = raft::EncodeHardState(hard_state);
  log.base = {base, base_term};
  for (const uint64_t term : terms) {
    log.entries.push_back(
        {++base, term, static_cast<uint8_t>(raft::EntryKind::kNoop), SharedBytes()});
  }
  return log;
}

inline AppliedRow StateAt(uint64_t index, uint64_t term) {
  return AppliedRow{{raft::LogIndex(index), raft::Term(term)}, Formed()};
}

}  // namespace jfs::node

#endif  // CORE_NODE_TESTING_RECOVERED_DISK_H_
