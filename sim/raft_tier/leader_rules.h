#ifndef SIM_RAFT_TIER_LEADER_RULES_H_
#define SIM_RAFT_TIER_LEADER_RULES_H_

#include "core/raft/io.h"
#include "sim/raft_tier/peer.h"
#include "sim/raft_tier/setup.h"

// Oracles for what a leader owes the operator. To break these rules loses no data, but makes a
// cluster slow or fills its disks. Both functions can throw a Violation. `now` is the time of the
// master's clock.
namespace jfs::sim::raft_tier {

// Call it after each step of a leader.
void CheckSilentFollowers(const Setup& setup, const Peer& leader, Micros now,
                          const raft::Input& input, const raft::Output& output);

// Call it after a tick of a master that led before it, and was not handing that over.
void CheckKeepsLeading(const Peer& peer, Micros now);

}  // namespace jfs::sim::raft_tier

#endif  // SIM_RAFT_TIER_LEADER_RULES_H_
