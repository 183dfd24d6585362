#include "core/ns/hold_table.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/ns/keys.h"

namespace jfs::ns {

bool HoldTable::Restore(std::string_view key, std::string_view value) {
  uint64_t id = 0;
  HoldRecord hold;
  if (!ParseHoldKey(key, &id) || !DecodeRecord(value, &hold)) return false;
  holds_.emplace(id, hold);
  last_expiry_ = std::max(last_expiry_, hold.expires);
  return true;
}

void HoldTable::Put(uint64_t id, const HoldRecord& hold, WallMillis now, RowWriter* rows) {
  std::vector<uint64_t> ended;
  last_expiry_ = hold.expires;
  for (const auto& [other_id, other] : holds_) {
    if (other_id == id || other.expires <= now) {
      ended.push_back(other_id);
    } else {
      last_expiry_ = std::max(last_expiry_, other.expires);
    }
  }
  for (const uint64_t other_id : ended) Remove(other_id, rows);
  if (now < hold.expires) Insert(id, hold, rows);
  while (holds_.size() > kMaxHolds) MergeOldest(rows);
}

void HoldTable::Insert(uint64_t id, const HoldRecord& hold, RowWriter* rows) {
  rows->Insert(HoldKey(id), EncodeRecord(hold));
  holds_.emplace(id, hold);
}

void HoldTable::Remove(uint64_t id, RowWriter* rows) {
  const std::string key = HoldKey(id);
  rows->Remove(key, RowHash(key, EncodeRecord(holds_.at(id))));
  holds_.erase(id);
}

void HoldTable::MergeOldest(RowWriter* rows) {
  const auto earlier = [](const auto& a, const auto& b) {
    return a.second.placed < b.second.placed;
  };
  // The merged hold has the greatest id.
  const auto oldest = std::min_element(holds_.begin(), holds_.lower_bound(kMergedId), earlier);
  HoldRecord merged = oldest->second;
  Remove(oldest->first, rows);
  if (const auto at = holds_.find(kMergedId); at != holds_.end()) {
    merged.since = std::min(merged.since, at->second.since);
    merged.next_block = std::max(merged.next_block, at->second.next_block);
    merged.next_stamp = std::max(merged.next_stamp, at->second.next_stamp);
    merged.expires = std::max(merged.expires, at->second.expires);
    Remove(kMergedId, rows);
  }
  Insert(kMergedId, merged, rows);
}

}  // namespace jfs::ns
