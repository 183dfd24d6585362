#ifndef SIM_MIGRATION_TIER_MIGRATION_RUN_H_
#define SIM_MIGRATION_TIER_MIGRATION_RUN_H_

#include "core/base/planted_bug.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Migrates a changing HDFS into core/ns. Steps are lost, repeated and reordered, the masters
// restart and are restored, and the operator aborts, and cuts over at any moment. Throws a
// Violation.
void RunMigrationTier(World* world, PlantedBugs bugs);

}  // namespace jfs::sim

#endif  // SIM_MIGRATION_TIER_MIGRATION_RUN_H_
