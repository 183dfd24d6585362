#include "core/mirror/bucket/dirty_tables.h"

namespace jfs::mirror {

DirtyTables::DirtyTables(Manifest manifest) { Replace(std::move(manifest)); }

void DirtyTables::MarkKey(size_t table, const std::string& key) {
  Bounds& bounds = marks_[table];
  if (!bounds.has_value()) {
    bounds.emplace(key, key);
    if (!manifest_.tables.empty()) dirty_rows_ += manifest_.tables[table].rows;
  } else if (key < bounds->first) {
    bounds->first = key;
  } else if (key > bounds->second) {
    bounds->second = key;
  }
}

void DirtyTables::Mark(const outbox::OutboxRow& row) {
  changes_ += row.changes.size();
  for (const outbox::RowChange& change : row.changes) {
    MarkKey(manifest_.Find(change.key), change.key);
  }
}

std::vector<bool> DirtyTables::Take() {
  std::vector<bool> dirty;
  for (Bounds& bounds : marks_) dirty.push_back(std::exchange(bounds, std::nullopt).has_value());
  changes_ = dirty_rows_ = 0;
  return dirty;
}

void DirtyTables::Replace(Manifest manifest) {
  manifest_ = std::move(manifest);
  dirty_rows_ = 0;
  const size_t count = std::max<size_t>(manifest_.tables.size(), 1);
  for (const Bounds& bounds : std::exchange(marks_, std::vector<Bounds>(count))) {
    if (!bounds.has_value()) continue;
    size_t table = manifest_.Find(bounds->first);
    MarkKey(table, bounds->first);
    for (const size_t last = manifest_.Find(bounds->second); table < last; ++table) {
      MarkKey(table, manifest_.tables[table].through);
      MarkKey(table + 1, manifest_.tables[table].through + '\0');
    }
    MarkKey(table, bounds->second);
  }
}

}  // namespace jfs::mirror
