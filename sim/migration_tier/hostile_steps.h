#ifndef SIM_MIGRATION_TIER_HOSTILE_STEPS_H_
#define SIM_MIGRATION_TIER_HOSTILE_STEPS_H_

#include <vector>

#include "core/base/random.h"
#include "core/ns/api/migration.h"
#include "sim/migration_tier/source_hdfs.h"

namespace jfs::sim {

// Returns steps that a corrupt edit log, a user of the source or a confused tool could cause now.
// They name inodes that exist, but their other arguments are often out of range.
std::vector<ns::MigrationStep> DrawHostileSteps(const SourceHdfs& source,
                                                const ns::MigrationPage& page, Random* random);

}  // namespace jfs::sim

#endif  // SIM_MIGRATION_TIER_HOSTILE_STEPS_H_
