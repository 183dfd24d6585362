#ifndef CORE_NS_TREE_RETIRED_OBJECTS_H_
#define CORE_NS_TREE_RETIRED_OBJECTS_H_

#include <cstdint>
#include <map>
#include <optional>

#include "absl/status/statusor.h"

#include "core/ns/tree/state.h"

namespace jfs::ns {

// What becomes of an object that its live file no longer has: snapshots keep it, or it is garbage.
// Read errors go to Transaction::Fail.

// One file as its snapshots have it. Renames between snapshots can give it thousands of ranges, so
// a command makes one of these for all blocks that it changes. Valid during that command.
class FileHistory {
 public:
  FileHistory(Transaction* tx, SnapshotSet snapshot_set, InodeId file_id, uint32_t replication);
  // For a file that the command has resolved, or is creating.
  FileHistory(Transaction* tx, const FileRecord& file);

  // Each of its ranges has a snapshot.
  const SnapshotSet& snapshot_set() const { return snapshot_set_; }

  // How many captures RetireObject has read. Each snapshot can have one.
  uint64_t captures_read() const { return captures_read_; }

  // Takes the extents of its object from block `index`, except those that `successor` has.
  void RetireObject(uint64_t index, const Block& block, const Object& successor = {});

 private:
  absl::StatusOr<bool> HasExtent(SnapshotId snapshot, uint64_t index, uint64_t stamp);
  // Returns ranges that span the snapshots with this extent.
  absl::StatusOr<SnapshotSet> FindExtent(uint64_t index, BlockId block, uint64_t stamp);

  Transaction* const tx_;
  SnapshotSet snapshot_set_;
  const InodeId file_id_;
  const uint32_t replication_;
  std::map<SnapshotId, FileRecord> records_;  // those that were read, without their traces
  uint64_t captures_read_ = 0;
};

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
