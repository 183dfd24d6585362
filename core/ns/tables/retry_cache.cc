#include "core/ns/tables/retry_cache.h"

#include <algorithm>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/status_macros.h"

namespace jfs::ns {

absl::StatusOr<std::optional<RetryRecord>> RetryCache::Lookup(const kv::View& view,
                                                              const CallId& call) {
  JFS_ASSIGN_OR_RETURN(const std::optional<std::string> key, index_.Find(view, call));
  if (!key.has_value()) return std::nullopt;
  JFS_ASSIGN_OR_RETURN(auto row, ReadRecord<RetryRecord>(view, *key));
  if (!row.has_value() || row->record.call != call) return CorruptRow(*key);
  return std::move(row->record);
}

absl::Status RetryCache::Insert(const kv::View& view, uint64_t index, uint32_t ordinal,
                                const RetryRecord& record, RowWriter* rows) {
  const std::string key = RetryKey(index, ordinal);
  const std::string value = EncodeRecord(record);
  CHECK(key > newest_key_) << "calls are remembered in log order";
  CHECK_GE(record.log_time_millis, newest_millis_);
  if (newest_key_.empty()) inherited_end_ = key;
  newest_key_ = key;
  newest_millis_ = record.log_time_millis;
  Entry entry{{record.call, index, ordinal, RetryRowBytes(key, value), record.log_time_millis},
              rows->Insert(key, value)};
  JFS_RETURN_IF_ERROR(index_.Add(view, entry.row, rows->batch()));
  Charge(record, entry.row.bytes);
  if (oldest_.size() + 1 == totals().rows && oldest_.size() < window_) {
    oldest_.push_back(std::move(entry));
  }
  return absl::OkStatus();
}

void RetryCache::Charge(const RetryRecord& record, uint64_t bytes) {
  constexpr uint64_t kPeriodMillis = 20'000;
  // Only without Kerberos can a client make up so many names, and then it needs no share.
  constexpr size_t kMaxUsers = 65'536;
  auto& bytes_by_user = periods_[(record.log_time_millis / kPeriodMillis + 1) * kPeriodMillis];
  const uint64_t key = Hash64(record.user);
  if (bytes_by_user.size() < kMaxUsers || bytes_by_user.contains(key)) bytes_by_user[key] += bytes;
}

absl::Status RetryCache::ChargeInherited(const kv::View& view) {
  inherited_first_ = std::max(inherited_first_, RetryKey(totals().from_index, 0));
  if (inherited_first_ >= inherited_end_) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(const auto rows,
                       CopyRows(view, inherited_first_, inherited_end_, kInheritedRowsAtOnce));
  for (const CopiedRow& row : rows) {
    RetryRecord record;
    if (!DecodeRecord(row.value, &record)) return CorruptRow(row.key);
    Charge(record, RetryRowBytes(row.key, row.value));
  }
  inherited_first_ = rows.size() < kInheritedRowsAtOnce ? inherited_end_ : rows.back().key + '\0';
  return absl::OkStatus();
}

uint64_t RetryCache::BytesOf(const std::string& user) const {
  const uint64_t key = Hash64(user);
  uint64_t bytes = 0;
  for (const auto& [end_millis, bytes_by_user] : periods_) {
    const auto found = bytes_by_user.find(key);
    if (found != bytes_by_user.end()) bytes += found->second;
  }
  return bytes;
}

absl::StatusOr<uint64_t> RetryCache::OldestAge(const kv::View& view, uint64_t now_millis) {
  if (oldest_.empty()) {
    // Not from the first key: the store would have to skip all that were deleted.
    const std::string lower = RetryKey(totals().from_index, 0);
    const auto at = view.Scan(lower, EndOf(PrefixOf(Prefix::kRetry)));
    for (; at->Valid() && oldest_.size() < window_; at->Next()) {
      JFS_ASSIGN_OR_RETURN(CallIndex::Row row, CallIndex::Parse(at->key(), at->value()));
      oldest_.push_back({std::move(row), RowHash(at->key(), at->value())});
    }
    JFS_RETURN_IF_ERROR(at->status());
    if (oldest_.empty()) return CorruptRow(lower);
  }
  return now_millis - oldest_.front().row.log_time_millis;
}

absl::Status RetryCache::RemoveOldest(const kv::View& view, RowWriter* rows) {
  const Entry entry = std::move(oldest_.front());
  oldest_.pop_front();
  rows->Remove(RetryKey(entry.row.index, entry.row.ordinal), entry.row_hash);
  return index_.Remove(view, entry.row, rows->batch());
}

absl::Status RetryCache::Expire(const kv::View& view, uint64_t now_millis, uint64_t keep_millis,
                                RowWriter* rows) {
  periods_.erase(periods_.begin(),
                 periods_.upper_bound(now_millis - std::min(now_millis, keep_millis)));
  while (totals().rows > 0) {
    JFS_ASSIGN_OR_RETURN(const uint64_t age, OldestAge(view, now_millis));
    if (age < keep_millis) break;
    JFS_RETURN_IF_ERROR(RemoveOldest(view, rows));
  }
  return absl::OkStatus();
}

}  // namespace jfs::ns
