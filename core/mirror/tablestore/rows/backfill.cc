#include "core/mirror/tablestore/rows/backfill.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"

namespace jfs::mirror {

void Backfill::Add(std::vector<StateRow> rows, uint64_t sequence, bool end) {
  CHECK(!all_read_);
  CHECK_GE(sequence, sequence_);
  sequence_ = sequence;
  all_read_ = end;
  if (rows.empty()) return;
  CHECK_GT(rows.front().key, read_through_);
  Piece& piece = pieces_.emplace_back();
  piece.number = next_number_++;
  piece.last_key = read_through_ = rows.back().key;
  piece.size = rows.size();
  piece.rows.reserve(rows.size());
  for (StateRow& row : rows) {
    piece.rows.push_back({.key = std::move(row.key),
                          .value = std::move(row.value),
                          .position = PositionOf(lineage_, sequence)});
  }
}

std::optional<Backfill::Batch> Backfill::Take() {
  const auto piece = std::find_if(pieces_.begin(), pieces_.end(), [](const Piece& one) {
    return !one.under_way && !one.rows.empty();
  });
  if (piece == pieces_.end()) return std::nullopt;
  piece->under_way = true;
  Batch batch{.number = piece->number, .changes = {}};
  batch.changes.reserve(piece->rows.size());
  for (const DataRow& row : piece->rows) batch.changes.push_back(TableChange(row));
  return batch;
}

void Backfill::Ended(uint64_t batch, const std::vector<bool>& done) {
  const auto piece = std::find_if(pieces_.begin(), pieces_.end(),
                                  [&](const Piece& one) { return one.number == batch; });
  CHECK(piece != pieces_.end());
  CHECK_EQ(piece->rows.size(), done.size());
  piece->under_way = false;
  size_t i = 0;
  std::erase_if(piece->rows, [&](const DataRow&) { return done[i++]; });
  // Only a gapless beginning counts, because another leader continues after one key.
  while (!pieces_.empty() && pieces_.front().rows.empty()) {
    through_ = std::move(pieces_.front().last_key);
    rows_ += pieces_.front().size;
    pieces_.pop_front();
  }
}

}  // namespace jfs::mirror
