#include "core/ns/retry_cache.h"

#include <string>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/status_macros.h"

namespace jfs::ns {

RetryCache::Entry RetryCache::EntryOf(uint64_t index, uint32_t ordinal, const RetryRecord& record) {
  return {.index = index,
          .log_time_millis = record.log_time_millis,
          .client_hash = Hash64(record.call.client),
          .ordinal = ordinal,
          .call = record.call.call};
}

void RetryCache::Append(Entry entry) {
  Calls& calls = clients_[entry.client_hash];
  calls.insert(calls.end(), {entry.call, first_number_ + entries_.size()});
  bytes_ += entry.bytes;
  entries_.push_back(entry);
}

void RetryCache::Restore(std::string_view key, std::string_view value, uint64_t index,
                         uint32_t ordinal, const RetryRecord& record) {
  Entry entry = EntryOf(index, ordinal, record);
  entry.row_hash = RowHash(key, value);
  entry.bytes = static_cast<uint32_t>(RetryRowBytes(key, value));
  Append(entry);
}

absl::StatusOr<std::optional<RetryRecord>> RetryCache::Lookup(const kv::View& view,
                                                              const CallId& call) const {
  const auto client = clients_.find(Hash64(call.client));
  if (client == clients_.end()) return std::nullopt;
  const Calls& calls = client->second;
  if (calls.rbegin()->first < call.call) return std::nullopt;
  for (auto at = calls.lower_bound({call.call, 0}); at != calls.end() && at->first == call.call;
       ++at) {
    const Entry& entry = entries_[at->second - first_number_];
    const std::string key = RetryKey(entry.index, entry.ordinal);
    std::string value;
    bool found = false;
    JFS_RETURN_IF_ERROR(view.Get(key, &value, &found));
    RetryRecord record;
    if (!found || !DecodeRecord(value, &record)) return CorruptRow(key);
    if (record.call == call) return record;
  }
  return std::nullopt;
}

void RetryCache::Insert(uint64_t index, uint32_t ordinal, const RetryRecord& record,
                        RowWriter* rows) {
  if (!entries_.empty()) {
    const Entry& last = entries_.back();
    CHECK(last.index < index || (last.index == index && last.ordinal < ordinal));
    CHECK_LE(last.log_time_millis, record.log_time_millis);
  }
  const std::string key = RetryKey(index, ordinal);
  const std::string value = EncodeRecord(record);
  Entry entry = EntryOf(index, ordinal, record);
  entry.bytes = static_cast<uint32_t>(RetryRowBytes(key, value));
  entry.row_hash = rows->Insert(key, value);
  Append(entry);
}

void RetryCache::RemoveOldest(RowWriter* rows) {
  const Entry& entry = entries_.front();
  rows->Remove(RetryKey(entry.index, entry.ordinal), entry.row_hash);
  const auto client = clients_.find(entry.client_hash);
  Calls& calls = client->second;
  const Calls::value_type oldest(entry.call, first_number_);
  calls.erase(*calls.begin() == oldest ? calls.begin() : calls.find(oldest));
  if (calls.empty()) clients_.erase(client);
  bytes_ -= entry.bytes;
  entries_.pop_front();
  ++first_number_;
}

void RetryCache::Expire(uint64_t now_millis, uint64_t keep_millis, RowWriter* rows) {
  while (!entries_.empty() && now_millis - entries_.front().log_time_millis >= keep_millis) {
    RemoveOldest(rows);
  }
}

void RetryCache::EvictTo(uint64_t limit, uint64_t now_millis, RowWriter* rows) {
  while (bytes_ > limit) {
    evicted_age_millis_ = now_millis - entries_.front().log_time_millis;
    RemoveOldest(rows);
  }
}

}  // namespace jfs::ns
