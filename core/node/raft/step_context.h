#ifndef CORE_NODE_RAFT_STEP_CONTEXT_H_
#define CORE_NODE_RAFT_STEP_CONTEXT_H_

#include "core/node/node.h"

namespace jfs::node {

// What the parts of a RaftNode know about the current step. It is a copy, so it is stale once Raft
// is stepped or the phase changes.
struct StepContext {
  Micros now;
  WallMillis wall;  // the cluster's time (Peers::wall)
  Phase phase = Phase::kRunning;
  raft::RoleSummary raft;
  Output* out = nullptr;

  bool running() const { return phase == Phase::kRunning; }
  bool leads() const { return raft.role == raft::Role::kLeader; }
  // Returns the outcome of a call that this master cannot serve now.
  ClientReply::Outcome refusal() const {
    return leads() ? ClientReply::Outcome::kNotReady : ClientReply::Outcome::kNotLeader;
  }
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_STEP_CONTEXT_H_
