#ifndef SIM_MIRROR_TIER_MIRROR_RUN_H_
#define SIM_MIRROR_TIER_MIRROR_RUN_H_

#include "sim/cluster/run_config.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Makes a run of the mirror alone: uploaders, backfills, loaders and claims of several clusters on
// one Tablestore or bucket. Throws a Violation.
void RunMirrorTier(World* world, Probes* probes, const RunConfig& config);

}  // namespace jfs::sim

#endif  // SIM_MIRROR_TIER_MIRROR_RUN_H_
