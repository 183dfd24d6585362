#ifndef CORE_DATA_NODE_MAINTENANCE_REPLICA_CLEANER_H_
#define CORE_DATA_NODE_MAINTENANCE_REPLICA_CLEANER_H_

#include <set>

#include "absl/status/status.h"

#include "core/data_node/context/context.h"

// Takes replicas off the staging disks that no writer and no recovery will use. The masters' answer
// decides, and never a timeout: see Authority.
namespace jfs::blocks {

// Keeps, removes or quarantines the replica of a claim, if it has one. `master_state` has given
// `known` after the replica got its stamp. See Authority::Dispose.
absl::Status DisposeOfReplica(const Context& context, const MasterState& master_state,
                              const ns::BlockState& known, bool needs_room,
                              ReplicaMap::Claim* claim);

// Stores the replica of a claim that has looked at it. The masters are not told.
absl::StatusOr<ns::Object> UploadReplica(const Context& context, ReplicaMap::Claim* claim);

// Stores a replica as an object that no file has, where a block recovery after a return to an
// earlier state finds it (block_salvage.h). REQUIRES: the claim has looked at the replica.
absl::Status PreserveReplica(const Context& context, const MasterState& master_state,
                             ReplicaMap::Claim* claim);

// Fails the writer of a block that, according to `master_state`, was deleted or recovered without
// this server. Returns false, and leaves it, if another cluster may need its replica. `block` is
// the writer's, from ReplicaMap::List.
absl::StatusOr<bool> DropWriter(const Context& context, const MasterState& master_state,
                                const OpenBlock& block);

// Does that for all such blocks among *unchecked, with one call to the masters for each writer.
// Their syncs would otherwise go on to succeed, for bytes that no file gets. After an error,
// *unchecked has the blocks for which the caller must repeat it; otherwise it is empty.
absl::Status DropFencedWriters(const Context& context, std::set<ns::BlockId>* unchecked);

// Disposes of all replicas that nobody has used for DataNodeOptions::cleanup_interval.
absl::Status CleanReplicas(const Context& context);

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_MAINTENANCE_REPLICA_CLEANER_H_
