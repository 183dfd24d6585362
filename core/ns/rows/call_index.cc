#include "core/ns/rows/call_index.h"

#include <utility>

#include "core/base/codec.h"
#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {
namespace {

constexpr uint32_t kCallsPerRow = 32;

uint8_t SlotOf(const CallId& call) { return static_cast<uint32_t>(call.call) % kCallsPerRow; }

}  // namespace

absl::StatusOr<CallIndex::Row> CallIndex::Parse(std::string_view key, std::string_view value) {
  Row row;
  RetryRecord record;
  if (!ParseRetryKey(key, &row.index, &row.ordinal) || !DecodeRecord(value, &record)) {
    return CorruptRow(key);
  }
  row.call = std::move(record.call);
  row.bytes = RetryRowBytes(key, value);
  row.log_time_millis = record.log_time_millis;
  return row;
}

std::string CallIndex::KeyOf(const CallId& call) {
  std::string key;
  key.reserve(1 + call.client.size() + sizeof(uint32_t));
  Encoder out(&key);
  out.U8(static_cast<uint8_t>(IndexPrefix::kCalls));
  out.U32(static_cast<uint32_t>(call.call) / kCallsPerRow);
  out.Raw(call.client);
  return key;
}

std::string CallIndex::EntryOf(const Row& row) {
  std::string entry;
  Encoder out(&entry);
  out.U8(SlotOf(row.call));
  out.Varint(row.ordinal);
  out.Varint(row.index);
  return entry;
}

absl::StatusOr<std::string*> CallIndex::Load(const kv::View& view, const std::string& key) {
  if (const auto at = cached_.find(key); at != cached_.end()) return &at->second;
  JFS_ASSIGN_OR_RETURN(std::optional<std::string> value, ReadRow(view, key));
  if (cached_.size() >= cached_rows_) cached_.clear();
  return &cached_.try_emplace(key, std::move(value).value_or("")).first->second;
}

absl::StatusOr<std::optional<std::string>> CallIndex::Find(const kv::View& view,
                                                           const CallId& call) {
  const std::string key = KeyOf(call);
  JFS_ASSIGN_OR_RETURN(const std::string* const entries, Load(view, key));
  for (Decoder in(*entries); !in.Done();) {
    const uint8_t slot = in.U8();
    const auto ordinal = static_cast<uint32_t>(in.Varint());
    const uint64_t index = in.Varint();
    if (!in.ok()) return CorruptRow(key);
    if (slot == SlotOf(call)) return RetryKey(index, ordinal);
  }
  return std::nullopt;
}

absl::Status CallIndex::Add(const kv::View& view, const Row& row, kv::WriteBatch* batch) {
  const std::string key = KeyOf(row.call);
  JFS_ASSIGN_OR_RETURN(std::string* const entries, Load(view, key));
  batch->Put(key, entries->append(EntryOf(row)));
  if (totals_.rows++ == 0) totals_.from_index = row.index;
  totals_.bytes += row.bytes;
  return absl::OkStatus();
}

absl::Status CallIndex::Remove(const kv::View& view, const Row& row, kv::WriteBatch* batch) {
  const std::string key = KeyOf(row.call);
  JFS_ASSIGN_OR_RETURN(std::string* const entries, Load(view, key));
  const std::string entry = EntryOf(row);
  if (!entries->starts_with(entry)) return CorruptRow(key);
  if (entries->erase(0, entry.size()).empty()) {
    batch->Delete(key);
    cached_.erase(key);
  } else {
    batch->Put(key, *entries);
  }
  totals_ = {totals_.rows - 1, totals_.bytes - row.bytes, row.index};
  return absl::OkStatus();
}

}  // namespace jfs::ns
