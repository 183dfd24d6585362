#ifndef CORE_NS_TABLES_KEPT_ROWS_H_
#define CORE_NS_TABLES_KEPT_ROWS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/rows/rows.h"
#include "core/ns/tables/snapshot_table.h"

namespace jfs::ns {

// Returns a row with an empty snapshot set if there is none.
absl::StatusOr<KeptRow> ReadKeptRow(const kv::View& view, std::string_view key);

// Writes the rows that snapshots keep, with their index rows, during one log entry. Statuses are
// read errors or corrupt rows.
class KeptRows {
 public:
  // All must outlive this object. `view` must show what is written to `rows`.
  KeptRows(SnapshotTable* table, const kv::View* view, RowWriter* rows)
      : table_(*table), view_(*view), rows_(*rows) {}

  // Adds, changes or removes a kept row. `before` is what ReadKeptRow returns. REQUIRES: each new
  // range has a snapshot, whose deletion will remove it.
  void Write(std::string_view key, const KeptRow& before, const KeptRow& after);

  // Call it before a row of the tree becomes `next`, which is empty for a removal. Saves its value
  // for those of the `snapshot_set` of its inode that still read the live row. A caller that knows
  // this value passes it as `old`, which is empty if there is no row.
  absl::Status Save(const SnapshotSet& snapshot_set, std::string_view key, std::string_view next,
                    std::optional<std::string_view> old = std::nullopt);

  // Counts deleted inodes for as long as one of `snapshot_set` exists.
  absl::Status KeepNames(const SnapshotSet& snapshot_set, const SnapshotUsage& names);

  // Keeps an extent for `snapshot_set`, besides those that it has.
  absl::Status KeepExtent(SnapshotSet snapshot_set, BlockId block, const KeptExtent& extent,
                          uint32_t replication);

  // Cleans up after deleted snapshots, looking at up to `max_rows` index rows. A kept row counts
  // once more for each `bytes_per_row`. Returns the extents that no snapshot needs any more.
  absl::StatusOr<std::vector<Block>> CleanUp(uint64_t max_rows, uint64_t bytes_per_row);

  // Returns how the usage of each root has changed since the last call.
  std::map<InodeId, SnapshotUsage> TakeCharges() { return std::exchange(charges_, {}); }
  // The same for the size of its kept rows.
  std::map<InodeId, int64_t> TakeRowBytes() { return std::exchange(row_bytes_, {}); }

 private:
  // Returns index keys whose ranges have lost their last snapshot with this one. Moves its cursor,
  // which is empty at the end, and subtracts the effort from *left.
  absl::StatusOr<std::vector<std::string>> FindUnneeded(SnapshotId id,
                                                        SnapshotTable::Snapshot* deleted,
                                                        uint64_t* left) const;
  // Returns the size of the row's value.
  absl::StatusOr<uint64_t> Release(std::string_view index_key, std::vector<Block>* freed);

  SnapshotTable& table_;
  const kv::View& view_;
  RowWriter& rows_;
  std::map<InodeId, SnapshotUsage> charges_;
  std::map<InodeId, int64_t> row_bytes_;
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_KEPT_ROWS_H_
