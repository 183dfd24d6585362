#ifndef CORE_NS_ROWS_CALL_INDEX_H_
#define CORE_NS_ROWS_CALL_INDEX_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/lookup_map.h"
#include "core/kv/view.h"
#include "core/kv/write_batch.h"
#include "core/ns/api/request.h"
#include "core/ns/rows/index_rows.h"

namespace jfs::ns {

// Leads from the id of a remembered call to its row. An index row covers 32 consecutive call ids
// of one client, and recently used ones are cached, so most calls need no read.
//
// `view` must show all that was added to earlier batches, and to this one.
class CallIndex {
 public:
  // A row of the retry cache.
  struct Row {
    CallId call;
    uint64_t index = 0;
    uint32_t ordinal = 0;
    uint64_t bytes = 0;  // see RetryRowBytes
    uint64_t log_time_millis = 0;
  };
  // Returns DataLoss if it is not such a row.
  static absl::StatusOr<Row> Parse(std::string_view key, std::string_view value);
  // Return the key of the index row for a call, and what `row` adds to its value.
  static std::string KeyOf(const CallId& call);
  static std::string EntryOf(const Row& row);

  explicit CallIndex(RetryTotals totals = {}, size_t cached_rows = 4096)
      : totals_(totals), cached_rows_(cached_rows) {}

  // Returns the key of the call's row, or nothing if the call is not remembered.
  absl::StatusOr<std::optional<std::string>> Find(const kv::View& view, const CallId& call);
  // REQUIRES: rows are added in key order, and removed in key order.
  absl::Status Add(const kv::View& view, const Row& row, kv::WriteBatch* batch);
  absl::Status Remove(const kv::View& view, const Row& row, kv::WriteBatch* batch);

  const RetryTotals& totals() const { return totals_; }

 private:
  // Returns the value of an index row, which is empty if there is none. Valid until the next call.
  absl::StatusOr<std::string*> Load(const kv::View& view, const CallId& call);

  RetryTotals totals_;
  size_t cached_rows_;
  LookupMap<std::string, std::string> cached_;
  std::string key_;  // of the last Load; it keeps its memory
};

}  // namespace jfs::ns

#endif  // CORE_NS_ROWS_CALL_INDEX_H_
