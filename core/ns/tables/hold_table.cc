#include "core/ns/tables/hold_table.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/base/knobs.h"
#include "core/ns/rows/keys.h"

namespace jfs::ns {

uint64_t MillisLeft(const HoldRecord& hold, const CountersRecord& now) {
  const auto minus = [](uint64_t a, uint64_t b) { return a - std::min(a, b); };
  if (hold.lineage == now.lineage) {
    return minus(hold.millis, minus(now.log_time_millis, hold.log_time_millis));
  }
  const uint64_t by_wall = minus(hold.expires.value, now.wall.value);
  if (hold.millis == 0) return by_wall;
  // The state's wall time stands still after a clock was ahead.
  return std::min(by_wall,
                  minus(hold.millis, minus(now.log_time_millis, now.lineage_began_millis)));
}

bool HoldTable::Restore(std::string_view key, std::string_view value) {
  uint64_t id = 0;
  HoldRecord hold;
  if (!ParseHoldKey(key, &id) || !DecodeRecord(value, &hold)) return false;
  holds_.emplace(id, hold);
  return true;
}

bool HoldTable::AnyActive(const CountersRecord& now) const {
  return std::ranges::any_of(holds_,
                             [&](const auto& one) { return MillisLeft(one.second, now) > 0; });
}

uint64_t HoldTable::InheritedMillis(const CountersRecord& now) const {
  const auto found = holds_.find(kInheritedHold);
  return found == holds_.end() ? 0 : MillisLeft(found->second, now);
}

void HoldTable::Put(uint64_t id, const HoldRecord& hold, const CountersRecord& now,
                    RowWriter* rows) {
  std::vector<uint64_t> ended;
  for (const auto& [other_id, other] : holds_) {
    if (other_id == id || MillisLeft(other, now) == 0) ended.push_back(other_id);
  }
  for (const uint64_t other_id : ended) Remove(other_id, rows);
  if (MillisLeft(hold, now) > 0) Insert(id, hold, rows);
  while (Exceeds(Knob::kHolds, holds_.size())) MergeOldest(now, rows);
}

void HoldTable::Clear(RowWriter* rows) {
  while (!holds_.empty()) Remove(holds_.begin()->first, rows);
}

void HoldTable::MoveToLogTime(const CountersRecord& now, RowWriter* rows) {
  for (auto [id, hold] : std::map(holds_)) {
    if (hold.millis != 0) continue;
    hold.millis = MillisLeft(hold, now);
    hold.lineage = now.lineage;
    hold.log_time_millis = now.log_time_millis;
    Remove(id, rows);
    if (hold.millis != 0) Insert(id, hold, rows);
  }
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

void HoldTable::MergeOldest(const CountersRecord& now, RowWriter* rows) {
  const auto earlier = [](const auto& a, const auto& b) {
    return a.second.placed < b.second.placed;
  };
  // The inherited and the merged hold have the greatest ids.
  const auto oldest = std::min_element(holds_.begin(), holds_.lower_bound(kInheritedHold), earlier);
  HoldRecord merged = oldest->second;
  Remove(oldest->first, rows);
  if (const auto at = holds_.find(kMergedId); at != holds_.end()) {
    if (merged.millis != 0 || at->second.millis != 0) {
      merged.millis = std::max(MillisLeft(merged, now), MillisLeft(at->second, now));
      merged.lineage = now.lineage;
      merged.log_time_millis = now.log_time_millis;
    }
    merged.since = std::min(merged.since, at->second.since);
    merged.next_block = std::max(merged.next_block, at->second.next_block);
    merged.next_stamp = std::max(merged.next_stamp, at->second.next_stamp);
    merged.expires = std::max(merged.expires, at->second.expires);
    Remove(kMergedId, rows);
  }
  Insert(kMergedId, merged, rows);
}

}  // namespace jfs::ns
