#ifndef CORE_NS_RETRY_CACHE_H_
#define CORE_NS_RETRY_CACHE_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/container/btree_set.h"
#include "absl/status/statusor.h"

#include "core/base/lookup_map.h"
#include "core/kv/view.h"
#include "core/ns/records.h"
#include "core/ns/reply.h"
#include "core/ns/request.h"
#include "core/ns/rows.h"

namespace jfs::ns {

// Remembers calls and their replies. The rows have the key (log index, number of the command in its
// entry), so that they are written and removed in order. An index in memory leads from a call to
// its row. Each hit is checked against the row, so that two clients with the same hash are never
// confused.
class RetryCache {
 public:
  // Takes in a stored row when the state is loaded. REQUIRES: rows come in key order.
  void Restore(std::string_view key, std::string_view value, uint64_t index, uint32_t ordinal,
               const RetryRecord& record);

  // Returns what is remembered of `call`, if anything.
  absl::StatusOr<std::optional<RetryRecord>> Lookup(const kv::View& view, const CallId& call) const;

  // Remembers a call. REQUIRES: (index, ordinal) comes after all others, and record.log_time_millis
  // is not less than theirs.
  void Insert(uint64_t index, uint32_t ordinal, const RetryRecord& record, RowWriter* rows);
  // Removes the rows of commands that were applied at least `keep_millis` of log time ago.
  void Expire(uint64_t now_millis, uint64_t keep_millis, RowWriter* rows);
  // Removes the oldest rows until at most `limit` bytes are left.
  void EvictTo(uint64_t limit, uint64_t now_millis, RowWriter* rows);

  uint64_t rows() const { return entries_.size(); }
  uint64_t bytes() const { return bytes_; }
  // Returns how old, in log time, the last row was that the byte limit pushed out. 0: none since
  // the process started.
  uint64_t evicted_age_millis() const { return evicted_age_millis_; }

 private:
  struct Entry {
    uint64_t index = 0;
    uint64_t log_time_millis = 0;
    uint64_t client_hash = 0;
    uint64_t row_hash = 0;
    uint32_t ordinal = 0;
    uint32_t bytes = 0;
    int32_t call = 0;
  };
  // The call ids of one client, each with the number of its entry. They usually rise, so a new call
  // needs no search.
  using Calls = absl::btree_set<std::pair<int32_t, uint64_t>>;

  static Entry EntryOf(uint64_t index, uint32_t ordinal, const RetryRecord& record);
  void Append(Entry entry);
  void RemoveOldest(RowWriter* rows);

  std::deque<Entry> entries_;
  // The number of entries_.front(). Entries are numbered from the start of the process.
  uint64_t first_number_ = 0;
  LookupMap<uint64_t, Calls> clients_;  // by the hash of their ids; none is empty
  uint64_t bytes_ = 0;
  uint64_t evicted_age_millis_ = 0;
};

}  // namespace jfs::ns

#endif  // CORE_NS_RETRY_CACHE_H_
