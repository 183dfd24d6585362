#ifndef CORE_NS_TABLES_RETRY_CACHE_H_
#define CORE_NS_TABLES_RETRY_CACHE_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/lookup_map.h"
#include "core/kv/view.h"
#include "core/ns/api/request.h"
#include "core/ns/rows/call_index.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {

// Remembers calls and their replies. The rows have the key (log index, number of the command in its
// entry), so that they are written and removed in order. Memory has only the oldest few. Rows go
// only by their age: with a limit in bytes, one busy user could make the retries of others run
// twice. Instead, the leader refuses new calls of a user who has too much.
//
// `view` must show all that was written to `rows`. Statuses are read errors or corrupt rows.
class RetryCache {
 public:
  // `window`: how many rows are read ahead for their removal.
  explicit RetryCache(RetryTotals totals = {}, size_t window = 1)
      : index_(totals, kIndexRowsPerWindow * window), window_(window) {}

  // Returns what is remembered of `call`, if anything.
  absl::StatusOr<std::optional<RetryRecord>> Lookup(const kv::View& view, const CallId& call);

  // Remembers a call. REQUIRES: (index, ordinal) comes after all others, and record.log_time_millis
  // is not less than theirs.
  absl::Status Insert(const kv::View& view, uint64_t index, uint32_t ordinal,
                      const RetryRecord& record, RowWriter* rows);
  // Removes the rows of commands that were applied at least `keep_millis` of log time ago.
  absl::Status Expire(const kv::View& view, uint64_t now_millis, uint64_t keep_millis,
                      RowWriter* rows);

  const RetryTotals& totals() const { return index_.totals(); }
  // Reads the next few of the rows that this object has not inserted, so that BytesOf knows them.
  // There can be millions, which a start does not wait for.
  absl::Status ChargeInherited(const kv::View& view);
  // Returns about how many of those bytes are known to be a user's. It differs between masters, so
  // no command may depend on it.
  uint64_t BytesOf(const std::string& user) const;
  // For a metric: the calls that this process has refused because of BytesOf.
  uint64_t refusals() const { return refusals_; }
  void CountRefusal() { ++refusals_; }

 private:
  static constexpr size_t kIndexRowsPerWindow = 16, kInheritedRowsAtOnce = 128;

  struct Entry {
    CallIndex::Row row;
    uint64_t row_hash = 0;
  };

  void Charge(const RetryRecord& record, uint64_t bytes);
  // Returns the age of the oldest row, which is then in oldest_. REQUIRES: there is one.
  absl::StatusOr<uint64_t> OldestAge(const kv::View& view, uint64_t now_millis);
  absl::Status RemoveOldest(const kv::View& view, RowWriter* rows);

  CallIndex index_;
  size_t window_;
  // Bytes by the end of some seconds of log time, and by the hash of a user.
  std::map<uint64_t, LookupMap<uint64_t, uint64_t>> periods_;
  // The keys of the rows that ChargeInherited has yet to read lie in [first, end).
  std::string inherited_first_, inherited_end_ = EndOf(PrefixOf(Prefix::kRetry));
  std::deque<Entry> oldest_;  // the first rows, without a gap
  std::string newest_key_;    // of the last Insert, for its preconditions
  uint64_t newest_millis_ = 0;
  uint64_t refusals_ = 0;
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_RETRY_CACHE_H_
