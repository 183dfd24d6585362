#ifndef CORE_MIRROR_TABLESTORE_ROWS_FENCE_ROW_H_
#define CORE_MIRROR_TABLESTORE_ROWS_FENCE_ROW_H_

#include <optional>

#include "absl/status/statusor.h"

#include "core/mirror/fence.h"
#include "core/ots/requests.h"
#include "core/ots/retrying_call.h"
#include "core/ots/row.h"

// The fence as a row of Tablestore (docs/internals/formats/mirror.md).
namespace jfs::mirror {

ots::PrimaryKey FenceKey();
// Returns the row of the fence from the answer to a GetRow, or nothing if there is no such row or
// no table. Returns Unavailable, with the reason alone, if the answer does not tell.
absl::StatusOr<std::optional<ots::Row>> FenceRowOf(const ots::Outcome& outcome);
// Returns DataLoss if a column is missing or wrong, and names it. Returns FailedPrecondition for an
// unknown version.
absl::StatusOr<Fence> DecodeFence(const ots::Row& row);
// Returns the change that creates the fence, if there is none.
ots::RowChange CreateFence(const Fence& fence);
// Returns the change that replaces the fence, if it still has revision `after.revision - 1`.
ots::RowChange ChangeFence(const Fence& after);
// Returns a write whose condition never holds. Its error shows whether a transaction has locked the
// fence, which a read does not.
ots::RowChange ProbeFence(const Fence& fence);
}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_ROWS_FENCE_ROW_H_
