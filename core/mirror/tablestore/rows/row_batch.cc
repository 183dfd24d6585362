#include "core/mirror/tablestore/rows/row_batch.h"

#include <span>
#include <utility>

#include "absl/status/statusor.h"

#include "core/base/concat.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/ots/error.h"

namespace jfs::mirror {

void SendRows(UploadIo* io, CallPurpose purpose, uint64_t copy, uint64_t batch,
              std::vector<ots::RowChange> rows) {
  const ots::TableChanges changes{.table = DataTableOf(copy), .rows = std::move(rows)};
  io->Send(purpose, ots::BatchWriteRow(std::span(&changes, 1)), batch, changes.rows.size());
}

std::vector<bool> RowsWritten(const ots::Outcome& outcome, size_t rows, std::string* problem) {
  std::vector<bool> done(rows, false);
  *problem = outcome.problem;
  if (outcome.kind != ots::Outcome::Kind::kDone) return done;
  const absl::StatusOr<std::vector<std::vector<ots::RowResult>>> tables =
      ots::ReadBatchWriteRow(outcome.body);
  if (!tables.ok()) {
    *problem = MessageOf(tables.status());
    return done;
  }
  if (tables->size() != 1 || tables->front().size() != rows) {
    *problem = "BatchWriteRow: the answer is not about the rows that were sent";
    return done;
  }
  for (size_t i = 0; i < rows; ++i) {
    const ots::RowResult& row = tables->front()[i];
    // If the condition failed, the table has the same or a later position: the row is done.
    done[i] = !row.has_value() || ots::Is(*row, ots::ErrorCode::kConditionCheckFail);
    if (!done[i]) *problem = FormatError(*row);
  }
  return done;
}

}  // namespace jfs::mirror
