#ifndef SIM_OPERATOR_TIER_OPERATOR_H_
#define SIM_OPERATOR_TIER_OPERATOR_H_

#include "sim/cluster/run_config.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// The tier `operator` (docs/internals/simulator/operator-tier.md). An operator performs the
// manual's procedures in random order, abandons some, and makes plausible mistakes, while users
// keep files open. Throws a Violation whose text ends with the procedures so far.
void RunOperatorTier(World* world, Probes* probes, const RunConfig& config);

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_OPERATOR_H_
