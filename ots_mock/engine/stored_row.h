#ifndef OTS_MOCK_ENGINE_STORED_ROW_H_
#define OTS_MOCK_ENGINE_STORED_ROW_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/ots/filter.h"
#include "core/ots/row.h"
#include "ots_mock/engine/table.h"

// Computes the cells of a row after a write, and the cells that a read returns. The cells of a
// stored row are sorted by name, with the newest version first. Each has a timestamp.
namespace jfs::ots_mock {

// Returns the cells that have not expired at `now_millis`.
std::vector<ots::Cell> VisibleCells(const Table& table, const ots::Row& stored, int64_t now_millis);
// Returns whether the row exists. A row without attributes exists. A row whose cells have all
// expired does not.
bool Exists(const Table& table, const ots::Row& stored, int64_t now_millis);

// ---- Writes. REQUIRES: CheckCells found nothing. ----

// Checks names, types, sizes and timestamps of a request's cells, without the stored row.
Refusal CheckCells(const Table& table, const ots::Row& row, ots::RowChange::Kind kind,
                   int64_t now_millis);
// Returns the row after a PutRow.
ots::Row AfterPut(const Table& table, const ots::Row& put, int64_t now_millis);
// Sets `*after` to the row after an UpdateRow of `before` (null: there was none), or to nothing if
// there is still no row. Adds the names of columns that were put or incremented to `*touched`.
Refusal AfterUpdate(const Table& table, const ots::Row* before, const ots::Row& update,
                    int64_t now_millis, std::optional<ots::Row>* after,
                    std::set<std::string>* touched);

// ---- Reads ----

struct Selection {
  std::set<std::string> columns;  // empty: all
  std::optional<int32_t> max_versions;
  std::optional<int64_t> start_time, end_time, specific_time;  // milliseconds
  std::optional<std::string> start_column, end_column;
  std::optional<ots::Filter> filter;
};

// Returns what a read of the row returns. Returns nothing if the row has none of the requested
// columns, or does not satisfy the filter.
std::optional<ots::Row> Select(const Table& table, const ots::Row& stored,
                               const Selection& selection, int64_t now_millis);
// Returns true only if Select would return the row as it is stored.
bool SelectsAll(const Table& table, const ots::Row& stored, const Selection& selection);

// These return the bytes that the service counts for limits and capacity.
uint64_t KeyBytes(const ots::PrimaryKey& key);
uint64_t RowBytes(const ots::Row& row);

}  // namespace jfs::ots_mock

#endif  // OTS_MOCK_ENGINE_STORED_ROW_H_
