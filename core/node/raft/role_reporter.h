#ifndef CORE_NODE_RAFT_ROLE_REPORTER_H_
#define CORE_NODE_RAFT_ROLE_REPORTER_H_

#include "core/node/raft/step_context.h"

namespace jfs::node {

// Tells the operator about changes of a master's role, and about a cluster that does not form.
class RoleReporter {
 public:
  // How often a master reports the members that a new cluster still waits for.
  static constexpr Duration kMissingInterval = 30 * kSecond;

  // `now` is when Raft starts.
  explicit RoleReporter(Micros now) : next_missing_report_(now + kMissingInterval) {}

  // Reports what has changed since the last call. Returns whether leadership was lost.
  bool Update(const StepContext& step);
  // Call it while the role is kForming.
  void ReportFormation(Micros now, const raft::Status& raft, Output* out);

  // As of the last Update.
  bool leads() const { return last_.role == raft::Role::kLeader; }
  bool ready() const { return leads() && last_.ready; }

 private:
  raft::RoleSummary last_;
  NodeId last_rival_;
  Micros rival_report_ = kNever;
  Micros next_missing_report_;
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_ROLE_REPORTER_H_
