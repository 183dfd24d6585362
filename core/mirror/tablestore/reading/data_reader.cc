#include "core/mirror/tablestore/reading/data_reader.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/mirror/tablestore/rows/tables.h"

namespace jfs::mirror {

JournalPlace JournalStart(const Fence& sealed) {
  return {
      .run = sealed.checkpoint + 1, .done = sealed.checkpoint, .chain = sealed.checkpoint_chain};
}

DataReader::DataReader(const LoadLimits& limits, const Fence& sealed, const DataPlace& from,
                       PlantedBugs bugs)
    : table_(DataTableOf(sealed.copy)),
      sealed_position_(PositionOf(sealed.lineage, sealed.last)),
      journal_(JournalStart(sealed)),
      window_bytes_(limits.window_bytes),
      slices_(limits, table_, HashOf(from), bugs),
      window_begins_(HashOf(from)),
      chunks_(ChunkOf(from)),
      builder_(limits, EncodeCursor(from)) {
  CHECK_GT(window_bytes_, 0u);
}

absl::Status DataReader::Add(TableSlices::Id slice, const ots::RangePage& page) {
  std::vector<LoadedRow> rows;
  rows.reserve(page.rows.size());
  for (const ots::Row& row : page.rows) {
    absl::StatusOr<DataRow> data = DecodeDataRow(row);
    if (!data.ok()) {
      return absl::DataLossError(Concat("table ", table_, ": ", ToStd(data.status().message())));
    }
    // Only changes in the journal are applied, and no journal goes beyond its seal. So this row is
    // of another mirror, and may have replaced a row of this one.
    if (data->position > sealed_position_) {
      return absl::DataLossError(
          Concat("row ", ots::FormatKey(row.primary_key), " of table ", table_, " was written at ",
                 PositionText(data->position), ", beyond the mirror's end ",
                 PositionText(sealed_position_), ": it belongs to another mirror"));
    }
    if (data->value.has_value()) rows.push_back({std::move(data->key), std::move(data->value)});
  }
  JFS_RETURN_IF_ERROR(slices_.Add(slice, page, std::move(rows)));
  Collect();
  return absl::OkStatus();
}

void DataReader::Collect() {
  while (collected_.bytes() < window_bytes_) {
    std::optional<std::vector<LoadedRow>> rows = slices_.Take();
    if (!rows.has_value()) return;
    collected_.Add(*std::move(rows));
  }
}

bool DataReader::OpenWindow() {
  if (collected_.bytes() < window_bytes_ && !slices_.finished()) return false;
  window_ = std::exchange(collected_, RowWindow());
  window_ends_.reset();
  if (!slices_.finished()) window_ends_ = slices_.next_hash();
  Collect();
  return true;
}

std::optional<Chunk> DataReader::Take() {
  if (finished_ || (window_.empty() && !OpenWindow())) return std::nullopt;
  while (!window_.empty() && !builder_.Full(window_.front())) builder_.Add(window_.Pop());
  finished_ = window_.empty() && !window_ends_.has_value();
  if (finished_) {
    builder_.Close(EncodeCursor(journal_));
  } else {
    if (window_.empty()) window_begins_ = *window_ends_;
    builder_.Close(EncodeCursor(PlaceBefore(window_begins_, ++chunks_)));
  }
  return builder_.Take();
}

}  // namespace jfs::mirror
