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

void AppendKeyOf(const CallId& call, std::string* key) {
  Encoder out(key);
  out.U8(static_cast<uint8_t>(IndexPrefix::kCalls));
  out.U32(static_cast<uint32_t>(call.call) / kCallsPerRow);
  out.Raw(call.client);
}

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
  AppendKeyOf(call, &key);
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

absl::StatusOr<std::string*> CallIndex::Load(const kv::View& view, const CallId& call) {
  key_.clear();
  AppendKeyOf(call, &key_);
  if (const auto at = cached_.find(key_); at != cached_.end()) return &at->second;
  JFS_ASSIGN_OR_RETURN(std::optional<std::string> value, ReadRow(view, key_));
  if (cached_.size() >= cached_rows_) cached_.clear();
  return &cached_.try_emplace(key_, std::move(value).value_or("")).first->second;
}

absl::StatusOr<std::optional<std::string>> CallIndex::Find(const kv::View& view,
                                                           const CallId& call) {
  JFS_ASSIGN_OR_RETURN(const std::string* const entries, Load(view, call));
  for (Decoder in(*entries); !in.Done();) {
    const uint8_t slot = in.U8();
    const auto ordinal = static_cast<uint32_t>(in.Varint());
    const uint64_t index = in.Varint();
    if (!in.ok()) return CorruptRow(key_);
    if (slot == SlotOf(call)) return RetryKey(index, ordinal);
  }
  return std::nullopt;
}

absl::Status CallIndex::Add(const kv::View& view, const Row& row, kv::WriteBatch* batch) {
  JFS_ASSIGN_OR_RETURN(std::string* const entries, Load(view, row.call));
  batch->Put(key_, entries->append(EntryOf(row)));
  if (totals_.rows++ == 0) totals_.from_index = row.index;
  totals_.bytes += row.bytes;
  return absl::OkStatus();
}

absl::Status CallIndex::Remove(const kv::View& view, const Row& row, kv::WriteBatch* batch) {
  JFS_ASSIGN_OR_RETURN(std::string* const entries, Load(view, row.call));
  const std::string entry = EntryOf(row);
  if (!entries->starts_with(entry)) return CorruptRow(key_);
  if (entries->erase(0, entry.size()).empty()) {
    batch->Delete(key_);
    cached_.erase(key_);
  } else {
    batch->Put(key_, *entries);
  }
  totals_ = {totals_.rows - 1, totals_.bytes - row.bytes, row.index};
  return absl::OkStatus();
}

}  // namespace jfs::ns
