#ifndef CORE_NS_TREE_RETIRED_OBJECTS_H_
#define CORE_NS_TREE_RETIRED_OBJECTS_H_

#include <cstdint>
#include <optional>

#include "absl/status/statusor.h"

#include "core/ns/tree/state.h"

namespace jfs::ns {

// What becomes of an object that its live file no longer has: snapshots keep it, or it is garbage.
// Read errors go to Transaction::Fail.

// Where a block is, or was.
struct BlockPlace {
  const SnapshotSet& snapshot_set;  // of the file
  InodeId file_id = 0;
  uint32_t replication = 0;
  uint64_t index = 0;
};

// Takes the extents of its object from a block, except those that `successor` has.
void RetireObject(Transaction* tx, const BlockPlace& place, const Block& block,
                  const Object& successor = {});

// Makes garbage of the last extent of an object that no live file has, unless snapshots keep it. It
// is deleted from the store when no recovery can need it (ListDeadObjects). If it was missing or
// corrupt, that is forgotten.
void BuryExtent(Transaction* tx, BlockId block, const Object& object);

// Returns nothing unless only snapshots need this extent. `snapshot_set` may be null.
absl::StatusOr<std::optional<KeptExtent>> ReadKeptExtent(const State& state, const kv::View& view,
                                                         BlockId block, uint64_t stamp,
                                                         SnapshotSet* snapshot_set = nullptr);

}  // namespace jfs::ns

#endif  // CORE_NS_TREE_RETIRED_OBJECTS_H_
