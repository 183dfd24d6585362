#ifndef CORE_DATA_NODE_PIPELINE_BLOCK_SALVAGE_H_
#define CORE_DATA_NODE_PIPELINE_BLOCK_SALVAGE_H_

#include <cstdint>
#include <functional>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/data_node/context/context.h"
#include "core/data_node/pipeline/block_reader.h"

// A state that was recovered or restored may have a block open whose writer has long ended it. Its
// replicas are gone then, or belong to a later writer, but its bytes are in objects that the state
// does not know. Their footers say which writer they are from.
namespace jfs::blocks {

struct SalvageOptions {
  // If set, objects are ignored from the first generation stamp on that it refuses.
  std::function<absl::StatusOr<bool>(uint64_t)> admits = nullptr;
  // The block is closed although synced bytes may be missing, and a later append can put others in
  // their place. No object would show that, so the store gets a cut marker.
  bool forced = false;
};

// Returns the object with which the recovery of a block ends: a new one with everything that was
// ever appended to the bytes of `state`, up to the first truncation, concat or forced recovery. It
// does not exist if nothing was. Returns nothing if the store knows no better than `replica`, which
// is the one that the masters have chosen, if any.
absl::StatusOr<std::optional<ns::Object>> SalvageBlock(const Context& context,
                                                       const ns::BlockState& state,
                                                       const std::optional<Replica>& replica,
                                                       const SalvageOptions& options);

// Keeps every state that has the block open under this generation stamp, or an earlier one, from
// taking the bytes of later stamps. Call it before other bytes can replace some that were synced.
absl::Status PutCutMarker(Volume* volume, ns::BlockId block, uint64_t generation_stamp);

// Returns whether `state` knows all that has happened to the block before a replica got this stamp.
absl::StatusOr<bool> KnowsWriter(const Context& context, const ns::BlockState& state,
                                 uint64_t replica_stamp);

// Returns whether a replica is that of an append after a cut marker which `state` does not know.
absl::StatusOr<bool> IsBehindCut(const Context& context, const ns::BlockState& state,
                                 uint64_t replica_stamp);

// Puts a copy of the claim's replica into lost+found. It begins with the first byte of the block if
// the store still has its prefix. `known` is what the masters say. REQUIRES: Claim::files().
absl::Status QuarantineCopy(const Context& context, const ns::BlockState& known,
                            ReplicaMap::Claim* claim);

// Fills the empty replica of a claim from the end of its prefix up to the first `bytes` bytes of
// `reader`, and updates *block.
absl::Status CopyIntoReplica(BlockReader* reader, uint64_t bytes, ReplicaMap::Claim* claim,
                             OpenBlock* block);

// Stores the bytes [start, end) of `reader` as a new extent of `block`, which is empty. No writer
// is disturbed, and the masters are not told.
absl::StatusOr<ns::Object> StoreCopy(const Context& context, OpenBlock block, BlockReader reader,
                                     uint64_t start, uint64_t end);

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_PIPELINE_BLOCK_SALVAGE_H_
