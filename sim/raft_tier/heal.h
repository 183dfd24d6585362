#ifndef SIM_RAFT_TIER_HEAL_H_
#define SIM_RAFT_TIER_HEAL_H_

#include "sim/raft_tier/group.h"

namespace jfs::sim::raft_tier {

// Starts all masters, and lets everything happen in order and in time. Returns when a read is
// served, all masters have applied a new command, and all of them count. Throws a Violation of
// "liveness" if that takes minutes.
void Heal(Group* group);

}  // namespace jfs::sim::raft_tier

#endif  // SIM_RAFT_TIER_HEAL_H_
