#ifndef CORE_NODE_RAFT_ROLLBACK_GUARD_H_
#define CORE_NODE_RAFT_ROLLBACK_GUARD_H_

#include <cstdint>
#include <optional>

#include "core/node/calls.h"
#include "core/node/raft/step_context.h"

namespace jfs::node {

// Puts the cluster into safe mode if a witness has seen changes that the leader does not have.
// Raft cannot notice that by itself once a majority of the disks was rolled back, as from volume
// snapshots. Safe mode stops garbage collection, and writes that would reuse ids.
//
// There are no false alarms. A leader that merely lags has applied the change by the time it
// decides, and a deposed leader cannot commit the command.
class RollbackGuard {
 public:
  // `calls` must outlive this object.
  explicit RollbackGuard(Calls* calls) : calls_(calls) {}

  // Witnesses must repeat their reports, since only one is examined at a time. `diverged`: the
  // witness has other changes than the leader, whatever its position.
  void OnReport(const StepContext& step, const ns::Namespace& state, PositionSeen seen,
                bool diverged);
  // Call it after the step has replied to its commands. REQUIRES: this master leads, and has
  // applied all earlier terms.
  void Step(const StepContext& step, const ns::Namespace& state);
  bool confirmed(raft::Term term) const { return confirmed_in_ == term; }

 private:
  struct Report {
    PositionSeen seen;
    bool proven = false;  // whatever the position
    raft::Term term;
    uint64_t next_call = 0;  // the witness can have seen the effects of earlier calls only
  };

  void Examine(const StepContext& step, const ns::Namespace& state);
  void ExplainRefusals(const StepContext& step) const;

  Calls* const calls_;
  std::optional<Report> report_;
  raft::Term confirmed_in_;  // in this term, a witness has shown why the cluster is in safe mode
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_ROLLBACK_GUARD_H_
