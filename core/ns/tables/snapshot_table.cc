#include "core/ns/tables/snapshot_table.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace jfs::ns {
namespace {

// Collects the snapshots of an inode on the way up from it. A snapshot of an ancestor contains the
// inode unless something on the way down was created or moved there after it.
class SetCollector {
 public:
  explicit SetCollector(const SnapshotTable* table) : table_(*table) {}

  void Pass(InodeId id, const SnapshotTrace& trace) {
    Add(trace.snapshot_set);
    since_ = std::max(since_, trace.moved);
    youngest_ = std::max(youngest_, id);
  }

  // `is_current`: no snapshot was deleted since the set was collected.
  void Add(std::span<const SnapshotRange> snapshot_set, bool is_current = false) {
    while (!snapshot_set.empty()) AddRoot(TakeFirstRoot(&snapshot_set), is_current);
  }

  SnapshotSet Take() { return std::move(found_); }

 private:
  // Returns the snapshots of a root that are late enough for all inodes so far.
  std::span<const SnapshotId> FindCandidates(InodeId root) const {
    const std::span<const SnapshotId> ids = table_.In({root, since_, UINT64_MAX});
    const auto too_early = [this](SnapshotId id) {
      return table_.Find(id)->record.next_inode <= youngest_;
    };
    // Most inodes are in none of the snapshots, or in all.
    if (ids.empty() || too_early(ids.back())) return {};
    if (!too_early(ids.front())) return ids;
    return {std::ranges::partition_point(ids, too_early), ids.end()};
  }

  void AddRoot(std::span<const SnapshotRange> ranges, bool is_current) {
    const InodeId root = ranges[0].root;
    const std::span<const SnapshotId> ids = FindCandidates(root);
    if (ids.empty()) return;
    const size_t old = found_.size();
    auto range = std::ranges::lower_bound(ranges, ids.front(), {}, &SnapshotRange::last);
    for (auto rest = ids.begin(); range != ranges.end() && rest != ids.end(); ++range) {
      const auto first = std::lower_bound(rest, ids.end(), range->first);
      const auto end = std::upper_bound(first, ids.end(), range->last);
      if (first == end) continue;
      if (found_.size() == old || first != rest) found_.push_back({root, *first});
      found_.back().last = *(end - 1);
      rest = end;
      if (!is_current) continue;
      found_.insert(found_.end(), range + 1, ranges.end());
      break;
    }
    if (old > 0 && old < found_.size()) MoveIntoPlace(old);
  }

  // The ranges from index `added` on have one root, and are later than its other ranges.
  void MoveIntoPlace(size_t added) {
    const auto middle = found_.begin() + static_cast<ptrdiff_t>(added);
    const InodeId root = middle->root;
    const auto at =
        std::ranges::upper_bound(found_.begin(), middle, root, {}, &SnapshotRange::root);
    std::rotate(at, middle, found_.end());
    if (at == found_.begin()) return;
    SnapshotRange& before = *(at - 1);
    if (before.root != root || !table_.In({root, before.last + 1, at->first - 1}).empty()) return;
    before.last = at->last;
    found_.erase(at);
  }

  const SnapshotTable& table_;
  SnapshotSet found_;
  SnapshotId since_ = 0;
  InodeId youngest_ = 0;
};

}  // namespace

std::span<const SnapshotRange> TakeFirstRoot(std::span<const SnapshotRange>* snapshot_set) {
  const std::span<const SnapshotRange> all = *snapshot_set;
  const auto end = std::ranges::upper_bound(all.subspan(1), all[0].root, {}, &SnapshotRange::root);
  *snapshot_set = {end, all.end()};
  return {all.begin(), end};
}

bool SnapshotTable::Restore(std::string_view key, std::string_view value) {
  Snapshot snapshot;
  SnapshotId id = 0;
  if (!ParseSnapshotKey(key, &snapshot.root, &id)) return false;
  if (snapshot.root == 0) {
    header_hash_ = RowHash(key, value);
    return DecodeRecord(value, &header_) && DecodeRecord(value, &written_);
  }
  if (id == 0) {
    SnapshotRootRecord record;
    if (!DecodeRecord(value, &record)) return false;
    RememberRoot(snapshot.root, record);
    return true;
  }
  if (!DecodeRecord(value, &snapshot.record)) return false;
  Remember(id, snapshot);
  return true;
}

const SnapshotTable::Snapshot* SnapshotTable::Find(SnapshotId id) const {
  const auto at = snapshots_.find(id);
  return at == snapshots_.end() ? nullptr : &at->second;
}

SnapshotId SnapshotTable::FindByName(InodeId root, std::string_view name) const {
  const auto at = roots_.find(root);
  if (at == roots_.end()) return 0;
  const auto named = at->second.names.find(name);
  return named == at->second.names.end() ? 0 : named->second;
}

std::span<const SnapshotId> SnapshotTable::In(const SnapshotRange& range) const {
  const auto at = roots_.find(range.root);
  if (at == roots_.end() || range.first > range.last) return {};
  const std::vector<SnapshotId>& ids = at->second.ids;
  return {std::ranges::lower_bound(ids, range.first), std::ranges::upper_bound(ids, range.last)};
}

SnapshotSet SnapshotTable::SnapshotSetIn(const Directory* parent, InodeId id,
                                         const SnapshotTrace& trace, const KnownSet* known) const {
  if (empty()) return {};
  SetCollector collector(this);
  collector.Pass(id, trace);
  for (const Directory* at = parent; at != nullptr; at = at->parent) {
    if (known != nullptr && known->directory == at->id) {
      collector.Add(known->snapshot_set, /*is_current=*/true);
      break;
    }
    const DirectoryFeatures& features = at->features();
    const SnapshotRange own{at->id, 0, header_.next};
    if (features.snapshots.snapshots != 0) collector.Add({&own, 1});
    collector.Pass(at->id, features.trace);
  }
  return collector.Take();
}

SnapshotSet SnapshotTable::SnapshotSetOf(const Directory* directory, const KnownSet* known) const {
  return SnapshotSetIn(directory, 0, {}, known);
}

SnapshotSet SnapshotTable::SnapshotSetOf(const Directory* parent, const FileRecord& file,
                                         const KnownSet* known) const {
  return SnapshotSetIn(parent, file.id, file.trace, known);
}

SnapshotSet SnapshotTable::Span(const SnapshotSet& snapshot_set, SnapshotId first) const {
  const auto ids_of = [&](const SnapshotRange& range) {
    return In({range.root, std::max(range.first, first), range.last});
  };
  const auto has_any = [&](const SnapshotRange& range) { return !ids_of(range).empty(); };
  SnapshotSet spans;
  for (std::span<const SnapshotRange> rest = snapshot_set; !rest.empty();) {
    const std::span<const SnapshotRange> ranges = TakeFirstRoot(&rest);
    const auto oldest = std::find_if(
        std::ranges::lower_bound(ranges, first, {}, &SnapshotRange::last), ranges.end(), has_any);
    if (oldest == ranges.end()) continue;
    const auto newest = std::find_if(ranges.rbegin(), ranges.rend(), has_any);
    spans.push_back({oldest->root, ids_of(*oldest).front(), ids_of(*newest).back()});
  }
  return spans;
}

SnapshotSet SnapshotTable::SpanAll(std::vector<SnapshotRange> ranges) const {
  std::ranges::sort(ranges);
  SnapshotSet spans;
  for (const SnapshotRange& range : ranges) {
    const std::span<const SnapshotId> ids = In(range);
    if (ids.empty()) continue;
    if (spans.empty() || spans.back().root != range.root)
      spans.push_back({range.root, ids.front()});
    spans.back().last = std::max(spans.back().last, ids.back());
  }
  return spans;
}

void SnapshotTable::RememberRoot(InodeId root, const SnapshotRootRecord& record) {
  SnapshotRootRecord& known = roots_[root].record;
  schedules_.erase({known.due, root});
  known = record;
  if (record.schedule.every_seconds != 0) schedules_.emplace(record.due, root);
}

void SnapshotTable::PutRoot(InodeId root, SnapshotRootRecord record, RowWriter* rows) {
  const auto old = roots_.find(root);
  record.kept_row_bytes = old == roots_.end() ? 0 : old->second.record.kept_row_bytes;
  WriteRoot(root, record, rows);
}

void SnapshotTable::AddKeptRowBytes(InodeId root, int64_t bytes, RowWriter* rows) {
  const auto old = roots_.find(root);
  if (old == roots_.end()) return;
  SnapshotRootRecord record = old->second.record;
  const auto change = static_cast<uint64_t>(bytes);
  // The rows that go may never have counted.
  record.kept_row_bytes += bytes < 0 ? -std::min(-change, record.kept_row_bytes) : change;
  if (record.kept_row_bytes != old->second.record.kept_row_bytes) WriteRoot(root, record, rows);
}

void SnapshotTable::WriteRoot(InodeId root, const SnapshotRootRecord& record, RowWriter* rows) {
  const std::string key = SnapshotKey(root, 0);
  const auto old = roots_.find(root);
  if (old == roots_.end()) ++header_.table_rows;
  rows->Replace(key, old == roots_.end() ? 0 : RowHash(key, EncodeRecord(old->second.record)),
                EncodeRecord(record));
  RememberRoot(root, record);
}

void SnapshotTable::RemoveRoot(InodeId root, RowWriter* rows) {
  const auto old = roots_.extract(root);
  if (old.empty()) return;
  const std::string key = SnapshotKey(root, 0);
  rows->Remove(key, RowHash(key, EncodeRecord(old.mapped().record)));
  schedules_.erase({old.mapped().record.due, root});
  --header_.table_rows;
}

void SnapshotTable::Remember(SnapshotId id, const Snapshot& snapshot) {
  const bool is_new =
      (snapshot.record.deleted ? deleted_ : snapshots_).emplace(id, snapshot).second;
  if (snapshot.record.deleted || !is_new) return;
  Root& root = roots_[snapshot.root];
  root.ids.insert(std::ranges::lower_bound(root.ids, id), id);
  if (root.ids.size() % 1000 == 0) ++thousands_;
  root.names[snapshot.record.status.name] = id;
}

uint64_t SnapshotTable::Forget(SnapshotId id) {
  const auto old = (deleted_.contains(id) ? deleted_ : snapshots_).extract(id);
  if (old.empty()) return 0;
  const Snapshot& snapshot = old.mapped();
  if (!snapshot.record.deleted) {
    Root& root = roots_[snapshot.root];
    if (root.ids.size() % 1000 == 0) --thousands_;
    std::erase(root.ids, id);
    root.names.erase(snapshot.record.status.name);
  }
  return RowHash(SnapshotKey(snapshot.root, id), EncodeRecord(snapshot.record));
}

void SnapshotTable::Put(SnapshotId id, const Snapshot& snapshot, RowWriter* rows) {
  if (id == header_.next) {
    ++header_.next;
    ++header_.table_rows;
  }
  rows->Replace(SnapshotKey(snapshot.root, id), Forget(id), EncodeRecord(snapshot.record));
  Remember(id, snapshot);
}

void SnapshotTable::RemoveDeleted(SnapshotId id, RowWriter* rows) {
  const std::string key = SnapshotKey(deleted_.at(id).root, id);
  rows->Remove(key, Forget(id));
  --header_.table_rows;
}

void SnapshotTable::Finish(RowWriter* rows) {
  if (header_ == written_) return;
  written_ = header_;
  header_hash_ = rows->Replace(SnapshotKey(0, 0), header_hash_, EncodeRecord(header_));
}

}  // namespace jfs::ns
