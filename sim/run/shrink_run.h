#ifndef SIM_RUN_SHRINK_RUN_H_
#define SIM_RUN_SHRINK_RUN_H_

#include "sim/cluster/run_config.h"
#include "sim/explain/shrink.h"

namespace jfs::sim {

// Returns a run that violates the same oracle with fewer faults and calls. Its options have a
// schedule, unless no replay of the run fails.
// REQUIRES: `failing` fails.
RunOptions ShrinkRun(const RunOptions& failing, const OutOfTime& out_of_time);

}  // namespace jfs::sim

#endif  // SIM_RUN_SHRINK_RUN_H_
