#ifndef SIM_OPERATOR_TIER_ORPHAN_DRILL_H_
#define SIM_OPERATOR_TIER_ORPHAN_DRILL_H_

#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/rack.h"

namespace jfs::sim {

// Puts an orphan, an object of another cluster and a stranger's file into the store, and restarts
// the data servers with an orphan search, during which `work` runs. Throws a Violation if the
// search deletes what it must keep, or if the masters' list of used objects lacks one.
void DrillOrphanSearch(const Production& cluster, Rack* rack, Dice* dice,
                       absl::FunctionRef<void()> work);

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_ORPHAN_DRILL_H_
