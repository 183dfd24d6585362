#ifndef CORE_NS_TABLES_PENDING_DELETES_H_
#define CORE_NS_TABLES_PENDING_DELETES_H_

#include <map>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/api/request.h"
#include "core/ns/rows/records.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {

// The deleted inodes that still have rows. While a wide tree is removed there are millions, so
// memory has only those with the smallest ids, which are removed first.
//
// `view` must show all that was written to `rows`. Statuses are read errors or corrupt rows.
class PendingDeletes {
 public:
  using Row = Hashed<PendingDeleteRecord>;

  explicit PendingDeletes(size_t window) : window_(window) {}

  // Forgets everything, and reads the first rows.
  absl::Status Load(const kv::View& view);
  void Clear();

  bool empty() const { return first_.empty(); }
  // Returns the one with the smallest id. REQUIRES: !empty().
  std::pair<InodeId, Row> front() const { return *first_.begin(); }
  absl::StatusOr<std::optional<Row>> Find(const kv::View& view, InodeId id) const;

  // Adds an inode, or replaces its record.
  absl::Status Put(const kv::View& view, InodeId id, const PendingDeleteRecord& record,
                   RowWriter* rows);
  // REQUIRES: the inode has a row.
  absl::Status Remove(const kv::View& view, InodeId id, RowWriter* rows);

 private:
  static constexpr InodeId kAll = UINT64_MAX;

  // Reads on from `end_`, if memory has no row.
  absl::Status Refill(const kv::View& view);

  const size_t window_;
  std::map<InodeId, Row> first_;  // all with an id below end_; empty only if there are none at all
  InodeId end_ = kAll;
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_PENDING_DELETES_H_
