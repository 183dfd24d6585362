#include "core/ns/tables/snapshot_table.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace jfs::ns {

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

// A snapshot of an ancestor contains the inode unless something on the way down was created or
// moved there after it.
SnapshotSet SnapshotTable::Collect(const Directory* directory, InodeId file,
                                   const SnapshotTrace& trace) const {
  SnapshotSet found;
  SnapshotId since = 0;
  InodeId youngest = 0;
  const auto add = [&](const SnapshotRange& range) {
    const std::span<const SnapshotId> ids =
        In({range.root, std::max(range.first, since), range.last});
    const auto too_early = [&](SnapshotId id) { return Find(id)->record.next_inode <= youngest; };
    // Most inodes are in none of the snapshots, or in all.
    if (ids.empty() || too_early(ids.back())) return;
    const SnapshotId first = too_early(ids.front())
                                 ? *std::partition_point(ids.begin(), ids.end(), too_early)
                                 : ids.front();
    found.push_back({range.root, first, ids.back()});
  };
  const auto pass = [&](InodeId id, const SnapshotTrace& passed) {
    std::ranges::for_each(passed.snapshot_set, add);
    since = std::max(since, passed.moved);
    youngest = std::max(youngest, id);
  };
  pass(file, trace);
  for (; directory != nullptr; directory = directory->parent) {
    const DirectoryFeatures& features = directory->features();
    if (features.snapshots.snapshots != 0) add({directory->id, 0, header_.next});
    pass(directory->id, features.trace);
  }
  if (found.size() < 2) return found;

  std::ranges::sort(found);
  SnapshotSet joined;
  for (const SnapshotRange& range : found) {
    if (!joined.empty() && joined.back().root == range.root &&
        In({range.root, joined.back().last + 1, range.first - 1}).empty()) {
      joined.back().last = std::max(joined.back().last, range.last);
    } else {
      joined.push_back(range);
    }
  }
  return joined;
}

SnapshotSet SnapshotTable::SnapshotSetOf(const Directory* directory) const {
  return empty() ? SnapshotSet() : Collect(directory, 0, {});
}

SnapshotSet SnapshotTable::SnapshotSetOf(const Directory* parent, const FileRecord& file) const {
  return empty() ? SnapshotSet() : Collect(parent, file.id, file.trace);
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

void SnapshotTable::PutRoot(InodeId root, const SnapshotRootRecord& record, RowWriter* rows) {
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
  root.names[snapshot.record.status.name] = id;
}

uint64_t SnapshotTable::Forget(SnapshotId id) {
  const auto old = (deleted_.contains(id) ? deleted_ : snapshots_).extract(id);
  if (old.empty()) return 0;
  const Snapshot& snapshot = old.mapped();
  if (!snapshot.record.deleted) {
    Root& root = roots_[snapshot.root];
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
