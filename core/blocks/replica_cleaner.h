#ifndef CORE_BLOCKS_REPLICA_CLEANER_H_
#define CORE_BLOCKS_REPLICA_CLEANER_H_

#include "absl/status/status.h"

#include "core/blocks/context.h"

// Takes replicas off the staging disks that no writer and no recovery will use. The masters' answer
// decides, and never a timeout: see DecideDisposal.
namespace jfs::blocks {

// Keeps, removes or quarantines the replica of a claim, if it has one. The masters have given
// `known` after the replica got its stamp.
absl::Status DisposeOfReplica(const Context& context, const ns::BlockState& known,
                              ReplicaMap::Claim* claim);

// Does that for all replicas that nobody has used for DataNodeOptions::cleanup_interval.
absl::Status CleanReplicas(const Context& context);

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_REPLICA_CLEANER_H_
