#ifndef SIM_OPERATOR_TIER_DRAIN_DRILL_H_
#define SIM_OPERATOR_TIER_DRAIN_DRILL_H_

#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/promises.h"

namespace jfs::sim {

// Drains, stops or evicts one of two data servers, under a writer that is idle, gone, alone on it,
// or held by safe mode. Throws a Violation if a writer fails that had nowhere to go, if the server
// is called safe before the store has the synced bytes, or if a result comes late. It first
// recovers all leases.
void DrillDrain(const Production& cluster, const Promises& promises, DataServer* server,
                Dice* dice);

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_DRAIN_DRILL_H_
