#ifndef SIM_BLOCKS_PIPELINE_RUN_H_
#define SIM_BLOCKS_PIPELINE_RUN_H_

#include "sim/cluster/run_config.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Makes a run of the write pipeline and block recovery alone: a few blocks, up to three data
// servers, and a master without a log. Throws a Violation.
void RunPipelineTier(World* world, Probes* probes, const RunConfig& config);

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_PIPELINE_RUN_H_
