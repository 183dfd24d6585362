#ifndef SIM_BUCKET_TIER_BUCKET_RUN_H_
#define SIM_BUCKET_TIER_BUCKET_RUN_H_

#include "sim/cluster/run_config.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Makes a run of core/s3 alone: two servers upload, read, list and delete objects in one bucket.
// Throws a Violation.
void RunBucketTier(World* world, const RunConfig& config);

}  // namespace jfs::sim

#endif  // SIM_BUCKET_TIER_BUCKET_RUN_H_
