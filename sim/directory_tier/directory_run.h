#ifndef SIM_DIRECTORY_TIER_DIRECTORY_RUN_H_
#define SIM_DIRECTORY_TIER_DIRECTORY_RUN_H_

#include "sim/world/world.h"

namespace jfs::sim {

// Makes a run of core/directory alone: three processes write, read, list and delete a few objects
// of one block store or mirror. Throws a Violation.
void RunDirectoryTier(World* world);

}  // namespace jfs::sim

#endif  // SIM_DIRECTORY_TIER_DIRECTORY_RUN_H_
