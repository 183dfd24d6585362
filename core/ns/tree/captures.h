#ifndef CORE_NS_TREE_CAPTURES_H_
#define CORE_NS_TREE_CAPTURES_H_

#include <optional>
#include <vector>

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/tree/state.h"

namespace jfs::ns {

// A snapshot has an open file with the length that the masters knew. If the block store lacks some
// of these bytes, a Capture keeps track of them until it has them, whatever becomes of the file.
// Statuses are read errors or corrupt rows.

absl::StatusOr<std::optional<Capture>> ReadCapture(const kv::View& view, BlockId block,
                                                   SnapshotId snapshot);

// Returns the stored captures of a block, or the others, the newest first. Leaves out those of
// deleted snapshots.
absl::StatusOr<std::vector<Capture>> ReadCaptures(const State& state, const kv::View& view,
                                                  BlockId block, bool stored,
                                                  size_t limit = SIZE_MAX);

// Adds a capture. It shares the extents of the last stored one of its writer.
absl::Status AddCapture(Transaction* tx, const Capture& capture);

// Lets `change` edit the captures that wait for bytes of the block's present writer.
absl::Status UpdateCaptures(Transaction* tx, BlockId block,
                            absl::FunctionRef<void(Capture&)> change);

// Gives `tail`, an extent that no live file has, to a capture. Returns false if it does not fit.
absl::StatusOr<bool> CompleteCapture(Transaction* tx, Capture capture, const Object& tail);

}  // namespace jfs::ns

#endif  // CORE_NS_TREE_CAPTURES_H_
