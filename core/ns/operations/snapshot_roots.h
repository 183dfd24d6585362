#ifndef CORE_NS_OPERATIONS_SNAPSHOT_ROOTS_H_
#define CORE_NS_OPERATIONS_SNAPSHOT_ROOTS_H_

#include <optional>

#include "absl/status/statusor.h"

#include "core/ns/tree/resolve.h"
#include "core/ns/tree/state.h"

namespace jfs::ns {

// Rules about snapshottable directories, which other calls share.

// Returns the snapshottable directory at or above `directory`, or null.
const Directory* SnapshotRootAbove(const Directory* directory);

// Returns the path of a snapshottable directory at or below `top` that has at least so many
// snapshots. REQUIRES: its totals count one.
absl::StatusOr<std::string> FindSnapshotRootBelow(const State& state, const kv::View& view,
                                                  const Directory* top, size_t snapshots);

// Refuses to delete or move a tree with snapshots.
absl::StatusOr<std::optional<Reply>> CheckNoSnapshots(Transaction* tx, const Resolved& at);

// Refuse a path that leads to no directory, or to none that has a ".snapshot".
std::optional<Reply> CheckIsDirectory(const Resolved& at);
std::optional<Reply> CheckIsSnapshottable(const Resolved& at);

// Returns one page of a directory's ".snapshot".
Listing ListSnapshotDirectory(const State& state, const Directory& root, const GetListing& query);

}  // namespace jfs::ns

#endif  // CORE_NS_OPERATIONS_SNAPSHOT_ROOTS_H_
