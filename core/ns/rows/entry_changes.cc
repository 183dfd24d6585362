#include "core/ns/rows/entry_changes.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/kv/key_order.h"
#include "core/ns/rows/mirror_record.h"

namespace jfs::ns {

void EntryChanges::Write(kv::WriteBatch::Change change, bool exists, kv::WriteBatch* batch) {
  if (all_ && IsCarriedOn(change.key)) others_.Add(change);
  if (!status_.ok() || !IsMirrored(change.key)) return batch->Add(change);
  Written& written = mirrored_.emplace_back();
  if (exists) {
    bool found = false;
    status_ = view_.Get(change.key, &written.before.emplace(), &found);
    CHECK(found || !status_.ok()) << "a row is written over that is not there";
  }
  batch->Add(change);
  written.change = batch->history().back();
}

std::vector<outbox::RowChange> EntryChanges::Take() {
  std::vector<Written*> sorted;
  sorted.reserve(mirrored_.size());
  for (Written& written : mirrored_) sorted.push_back(&written);
  std::ranges::stable_sort(sorted, kv::KeyOrder(), [](auto* one) { return one->change.key; });

  std::vector<outbox::RowChange> changes;
  changes.reserve(sorted.size());
  for (size_t first = 0, last = 0; first < sorted.size(); first = ++last) {
    const std::string_view key = sorted[first]->change.key;
    while (last + 1 < sorted.size() && sorted[last + 1]->change.key == key) ++last;
    std::optional<std::string>& before = sorted[first]->before;
    const std::optional<std::string_view> after = sorted[last]->change.value;
    // Rows that are as they were before do not count.
    if (before == after) continue;
    changes.push_back({std::string(key), std::move(before), std::optional<std::string>(after)});
  }
  mirrored_.clear();
  return changes;
}

std::vector<outbox::RowValue> EntryChanges::TakeOthers() {
  std::vector<outbox::RowValue> rows;
  for (const auto& [key, value] : others_.changes())
    rows.push_back({std::string(key), std::optional<std::string>(value)});
  others_.Clear();
  return rows;
}

}  // namespace jfs::ns
