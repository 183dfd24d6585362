#ifndef CORE_NS_TABLES_FAULT_TABLE_H_
#define CORE_NS_TABLES_FAULT_TABLE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <tuple>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/kv/view.h"
#include "core/ns/rows/records.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {

struct FaultRow {
  BlockId block = 0;
  uint64_t stamp = 0;
  FaultRecord record;
};

// Returns nothing if the row cannot be decoded.
std::optional<FaultRow> DecodeFaultRow(std::string_view key, std::string_view value);

// The faults of blocks. A block has at most two rows: one for its object, and one for its forced
// recoveries. A lost store can leave a row for every block, so memory has only their number, and an
// index of the forced recoveries. The rows are mirrored, so only a mutation may change them.
class FaultTable {
 public:
  static constexpr uint64_t kIncompleteMillis = uint64_t{30} * 24 * 3600 * 1000;
  static constexpr int kMaxExpired = 16;

  // Takes in a stored row.
  void Restore(const FaultRow& row);

  // Returns the rows of a block. Reads nothing while no block has any.
  absl::StatusOr<std::vector<FaultRow>> Find(const kv::View& view, BlockId block) const;
  // Returns only the rows of missing and corrupt objects.
  absl::StatusOr<std::vector<FaultRow>> FindLosses(const kv::View& view, BlockId block) const;

  // REQUIRES: there is no row with this key.
  void Insert(const FaultRow& row, RowWriter* rows);
  // REQUIRES: this very row exists.
  void Remove(const FaultRow& row, RowWriter* rows);
  // Removes up to kMaxExpired rows of forced recoveries that are kIncompleteMillis old, both by the
  // wall clock and in log time. Without its row, a late replica would not go to lost+found.
  void RemoveExpired(const CountersRecord& now, RowWriter* rows);

  uint64_t missing() const { return missing_; }
  uint64_t corrupt() const { return corrupt_; }
  uint64_t incomplete() const { return incomplete_.size(); }

 private:
  uint64_t missing_ = 0, corrupt_ = 0;
  std::map<std::tuple<WallMillis, BlockId, uint64_t>, FaultRecord> incomplete_;  // oldest first
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_FAULT_TABLE_H_
