#include "core/ns/tables/kept_rows.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/status_macros.h"

namespace jfs::ns {

absl::StatusOr<KeptRow> ReadKeptRow(const kv::View& view, std::string_view key) {
  JFS_ASSIGN_OR_RETURN(auto row, ReadRecord<KeptRow>(view, key));
  return row.has_value() ? std::move(row->record) : KeptRow();
}

void KeptRows::Write(std::string_view key, const KeptRow& before, const KeptRow& after) {
  SnapshotHeader& header = table_.header();
  // The index row has the key again.
  const auto bytes_of = [key](const KeptRow& row) {
    return static_cast<int64_t>(kKeptIndexHeadBytes + 2 * key.size() + row.value.size());
  };
  for (const SnapshotRange& range : before.snapshot_set) {
    row_bytes_[range.root] -= bytes_of(before);
    if (before.usage != SnapshotUsage()) charges_[range.root].Add(before.usage, -1);
    if (std::ranges::binary_search(after.snapshot_set, range)) continue;
    const std::string index_key = KeptIndexKey(range, key);
    rows_.Remove(index_key, RowHash(index_key, kKeptIndexValue));
  }
  for (const SnapshotRange& range : after.snapshot_set) {
    row_bytes_[range.root] += bytes_of(after);
    if (after.usage != SnapshotUsage()) charges_[range.root].Add(after.usage);
    if (!std::ranges::binary_search(before.snapshot_set, range))
      rows_.Insert(KeptIndexKey(range, key), kKeptIndexValue);
  }
  const uint64_t added = after.snapshot_set.size() - before.snapshot_set.size();
  header.index_rows += added;
  // A capture has one range.
  if (static_cast<Prefix>(key[0]) == Prefix::kCapture) header.captures += added;
  if (static_cast<Prefix>(key[0]) == Prefix::kStoredCapture) header.stored_captures += added;

  const uint64_t hash = before.snapshot_set.empty() ? 0 : RowHash(key, EncodeRecord(before));
  if (!after.snapshot_set.empty()) {
    rows_.Replace(key, hash, EncodeRecord(after));
  } else if (!before.snapshot_set.empty()) {
    rows_.Remove(key, hash);
  }
}

absl::Status KeptRows::Save(const SnapshotSet& snapshot_set, std::string_view key,
                            std::string_view next, std::optional<std::string_view> old) {
  if (snapshot_set.empty()) return absl::OkStatus();
  std::string newest_key;
  KeptRow newest;
  // A row that is updated has often been saved already, and a lookup costs less than a seek.
  if (!next.empty() && old != "") {
    JFS_ASSIGN_OR_RETURN(newest, ReadKeptRow(view_, SavedRowKey(key, snapshot_set.front().first)));
  }
  if (newest.snapshot_set != snapshot_set) {
    const auto at = view_.Scan(SavedRowKey(key, kNewestSaved), SavedRowKey(key, kAfterOldestSaved));
    if (at->Valid()) newest_key = at->key();
    if (at->Valid() && !DecodeRecord(at->value(), &newest)) return CorruptRow(newest_key);
    JFS_RETURN_IF_ERROR(at->status());
  }
  SnapshotId served = 0;
  for (const SnapshotRange& range : newest.snapshot_set) served = std::max(served, range.last);

  KeptRow saved{table_.Span(snapshot_set, served + 1)};
  if (saved.snapshot_set.empty()) {
    // So a temporary file leaves nothing behind.
    if (next.empty() && newest.value.empty() && !table_.Span(newest.snapshot_set).empty())
      Write(newest_key, newest, {});
    return absl::OkStatus();
  }
  std::optional<std::string> value(old);
  if (!old.has_value()) {
    JFS_ASSIGN_OR_RETURN(value, ReadRow(view_, key));
  }
  saved.value = std::move(value).value_or("");
  if (saved.value == next) return absl::OkStatus();
  Write(SavedRowKey(key, std::ranges::min(saved.snapshot_set, {}, &SnapshotRange::first).first), {},
        saved);
  return absl::OkStatus();
}

absl::Status KeptRows::KeepNames(const SnapshotSet& snapshot_set, const SnapshotUsage& names) {
  if (snapshot_set.empty()) return absl::OkStatus();
  KeptRow after{table_.Span(snapshot_set), names};
  const std::string key = KeptNamesKey(after.snapshot_set);
  JFS_ASSIGN_OR_RETURN(const KeptRow before, ReadKeptRow(view_, key));
  after.usage.Add(before.usage);
  Write(key, before, after);
  return absl::OkStatus();
}

absl::Status KeptRows::KeepExtent(SnapshotSet snapshot_set, BlockId block, const KeptExtent& extent,
                                  uint32_t replication) {
  const std::string key = KeptExtentKey(block, extent.object.stamp);
  JFS_ASSIGN_OR_RETURN(const KeptRow before, ReadKeptRow(view_, key));
  snapshot_set.insert(snapshot_set.end(), before.snapshot_set.begin(), before.snapshot_set.end());
  const uint64_t bytes = extent.object.last().bytes();
  Write(key, before,
        {table_.SpanAll(std::move(snapshot_set)),
         {.bytes = bytes, .space = bytes * replication},
         EncodeRecord(extent)});
  return absl::OkStatus();
}

// These ranges lie between the snapshot's neighbours, and do not end before it.
absl::StatusOr<std::vector<std::string>> KeptRows::FindUnneeded(SnapshotId id,
                                                                SnapshotTable::Snapshot* deleted,
                                                                uint64_t* left) const {
  const InodeId root = deleted->root;
  const std::span<const SnapshotId> older = table_.In({root, 0, id}),
                                    newer = table_.In({root, id, UINT64_MAX});
  const SnapshotId least = older.empty() ? 0 : older.back() + 1;
  const std::string end = KeptIndexKey({root, 0, newer.empty() ? UINT64_MAX : newer.front()});
  std::string& cursor = deleted->record.cursor;
  std::vector<std::string> keys;
  auto at = view_.Scan(std::clamp(cursor, KeptIndexKey({root, least, id}), end), end);
  for (; at->Valid() && *left > 0; --*left) {
    SnapshotRange range;
    std::string_view kept_key;
    if (!ParseKeptIndexKey(at->key(), &range, &kept_key)) return CorruptRow(at->key());
    if (range.first < least) {
      at = view_.Scan(KeptIndexKey({root, least, range.last}), end);
    } else {
      keys.emplace_back(at->key());
      at->Next();
    }
  }
  JFS_RETURN_IF_ERROR(at->status());
  cursor = at->Valid() ? at->key() : "";
  return keys;
}

absl::StatusOr<uint64_t> KeptRows::Release(std::string_view index_key, std::vector<Block>* freed) {
  SnapshotRange range;
  std::string_view key;
  ParseKeptIndexKey(index_key, &range, &key);
  JFS_ASSIGN_OR_RETURN(const KeptRow before, ReadKeptRow(view_, key));
  KeptRow after = before;
  if (std::erase(after.snapshot_set, range) == 0) return CorruptRow(index_key);
  Write(key, before, after);
  if (!after.snapshot_set.empty() || static_cast<Prefix>(key[0]) != Prefix::kKeptExtent)
    return before.value.size();
  KeptExtent extent;
  if (!DecodeRecord(before.value, &extent)) return CorruptRow(key);
  freed->push_back({.id = BlockOfKeptKey(key), .object = std::move(extent.object)});
  return before.value.size();
}

absl::StatusOr<std::vector<Block>> KeptRows::CleanUp(uint64_t max_rows, uint64_t bytes_per_row) {
  // The index does not say how large a row is.
  constexpr uint64_t kRowsAtOnce = 32;
  std::vector<Block> freed;
  for (uint64_t left = max_rows; left > 0 && !table_.deleted().empty();) {
    auto [id, deleted] = *table_.deleted().begin();
    uint64_t page = std::min(left, kRowsAtOnce);
    left -= page;
    JFS_ASSIGN_OR_RETURN(const std::vector<std::string> keys, FindUnneeded(id, &deleted, &page));
    left += page;
    for (const std::string& key : keys) {
      JFS_ASSIGN_OR_RETURN(const uint64_t bytes, Release(key, &freed));
      left -= std::min(left, bytes / bytes_per_row);
    }
    if (deleted.record.cursor.empty()) {
      table_.RemoveDeleted(id, &rows_);
      left -= std::min<uint64_t>(left, 1);
    } else {
      table_.Put(id, deleted, &rows_);
    }
  }
  return freed;
}

}  // namespace jfs::ns
