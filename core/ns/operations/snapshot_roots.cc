#include "core/ns/operations/snapshot_roots.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/base/status_macros.h"
#include "core/ns/api/refusal.h"
#include "core/ns/operations/find_block.h"
#include "core/ns/operations/operations.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"
#include "core/ns/tree/retired_objects.h"

namespace jfs::ns {
namespace {

SnapshotList::Root DescribeRoot(const State& state, const Directory& directory) {
  const auto known = state.snapshots.roots().find(directory.id);
  FileStatus status = StatusOf(directory, StoragePolicy::kNone);
  status.name = directory.name;
  const SnapshotRootRecord record =
      known == state.snapshots.roots().end() ? SnapshotRootRecord() : known->second.record;
  return {state.tree.PathOf(&directory), std::move(status), directory.features().snapshots,
          record.schedule, record.taken};
}

absl::Status ListRoots(const State& state, const kv::View& view, const CallContext& call,
                       SnapshotList* list) {
  for (const auto& [id, root] : state.snapshots.roots()) {
    JFS_ASSIGN_OR_RETURN(const Directory* const directory, state.tree.Find(view, id));
    if (!state.tree.IsAtOrUnder(directory, call.root)) continue;
    if (call.caller.superuser || directory->owner == call.caller.user)
      list->roots.push_back(DescribeRoot(state, *directory));
  }
  std::ranges::sort(list->roots, {}, &SnapshotList::Root::path);
  return absl::OkStatus();
}

// Returns the snapshots that have a marked object, or another version of a file that has it.
absl::StatusOr<SnapshotSet> FindSnapshotsWith(const State& state, const kv::View& view,
                                              const FaultRow& loss) {
  SnapshotSet keepers;
  JFS_ASSIGN_OR_RETURN(const auto kept,
                       ReadKeptExtent(state, view, loss.block, loss.stamp, &keepers));
  if (kept.has_value()) return keepers;
  JFS_ASSIGN_OR_RETURN(const FileById file, FindFileById(state, view, loss.record.file_id));
  if (file.parent == nullptr) return SnapshotSet();
  return state.snapshots.Span(state.snapshots.SnapshotSetOf(file.parent, file.record));
}

// Returns the snapshots of `root` that have lost an object. After a loss of more objects than one
// call may look at, that is any of them.
absl::StatusOr<std::set<SnapshotId>> FindDamaged(const State& state, const kv::View& view,
                                                 InodeId root) {
  constexpr size_t kMaxFaults = 400;
  if (state.faults.missing() + state.faults.corrupt() == 0) return std::set<SnapshotId>();
  const std::string faults = PrefixOf(Prefix::kFault);
  JFS_ASSIGN_OR_RETURN(const auto rows, CopyRows(view, faults, EndOf(faults), kMaxFaults + 1));
  SnapshotSet ranges;
  if (rows.size() > kMaxFaults) ranges.push_back({root, 0, UINT64_MAX});
  for (const CopiedRow& row : rows) {
    const std::optional<FaultRow> fault = DecodeFaultRow(row.key, row.value);
    if (!fault.has_value()) return CorruptRow(row.key);
    if (fault->record.fault == BlockFault::kIncomplete) continue;
    JFS_ASSIGN_OR_RETURN(const SnapshotSet found, FindSnapshotsWith(state, view, *fault));
    ranges.insert(ranges.end(), found.begin(), found.end());
  }
  std::ranges::sort(ranges);
  std::set<SnapshotId> damaged;
  for (SnapshotRange range : ranges) {
    if (range.root != root) continue;
    if (!damaged.empty()) range.first = std::max(range.first, *damaged.rbegin() + 1);
    for (const SnapshotId id : state.snapshots.In(range)) damaged.insert(damaged.end(), id);
  }
  return damaged;
}

}  // namespace

const Directory* SnapshotRootAbove(const Directory* directory) {
  while (directory != nullptr && !directory->snapshottable()) directory = directory->parent;
  return directory;
}

absl::StatusOr<std::string> FindSnapshotRootBelow(const State& state, const kv::View& view,
                                                  const Directory* top, size_t snapshots) {
  if (top->snapshottable()) return state.tree.PathOf(top);
  for (const auto& [id, root] : state.snapshots.roots()) {
    if (root.ids.size() < snapshots) continue;
    JFS_ASSIGN_OR_RETURN(const Directory* const directory, state.tree.Find(view, id));
    if (state.tree.IsAtOrUnder(directory, top)) return state.tree.PathOf(directory);
  }
  return CorruptRow(TotalsKey(top->id));
}

absl::StatusOr<std::optional<Reply>> CheckNoSnapshots(Transaction* tx, const Resolved& at) {
  if (!at.is_directory() || at.directory()->totals.snapshots.snapshots == 0) return std::nullopt;
  JFS_ASSIGN_OR_RETURN(const std::string path,
                       FindSnapshotRootBelow(tx->state(), tx->view(), at.directory(), 1));
  return Refuse(Code::kSnapshotsBelow, {path});
}

std::optional<Reply> CheckIsDirectory(const Resolved& at) {
  if (at.is_directory()) return std::nullopt;
  return Refuse(at.exists() ? Code::kQuotaTargetNotDirectory : Code::kQuotaTargetNotFound,
                {at.path.text()});
}

std::optional<Reply> CheckIsSnapshottable(const Resolved& at) {
  JFS_RETURN_IF_REFUSED(CheckIsDirectory(at));
  if (at.directory()->snapshottable() || at.path.depth() == 0) return std::nullopt;
  return Refuse(Code::kNotSnapshottable, {at.path.text()});
}

Listing ListSnapshotDirectory(const State& state, const Directory& root, const GetListing& query) {
  Listing listing;
  const auto known = state.snapshots.roots().find(root.id);
  if (known == state.snapshots.roots().end()) return listing;
  const auto& names = known->second.names;
  auto at = names.upper_bound(query.start_after);
  for (; at != names.end() && listing.entries.size() < std::max(query.limit, 1u); ++at) {
    FileStatus& status =
        listing.entries.emplace_back(state.snapshots.Find(at->second)->record.status);
    status.policy = PolicyIn(root.parent, status.policy);
  }
  if (query.need_locations) listing.locations.resize(listing.entries.size());
  listing.remaining = static_cast<uint64_t>(std::distance(at, names.end()));
  return listing;
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListSnapshots& query) {
  const MirrorRecord& mirror = state.outbox.record();
  SnapshotList list{.roots = {}, .mirrored = mirror.state == MirrorState::kOn};
  if (query.path.empty()) {
    JFS_RETURN_IF_ERROR(ListRoots(state, view, call, &list));
    return Answer(std::move(list));
  }
  Resolved at;
  JFS_RETURN_IF_REFUSED(
      Walk(state, view, call.caller, call.root, query.path, Purpose::kRead, "", &at));
  JFS_RETURN_IF_REFUSED(CheckAccess(call.caller, at, Access::kRead));
  JFS_RETURN_IF_REFUSED(CheckIsSnapshottable(at));
  list.roots.push_back(DescribeRoot(state, *at.directory()));
  const auto known = state.snapshots.roots().find(at.directory()->id);
  if (known == state.snapshots.roots().end()) return Answer(std::move(list));
  JFS_ASSIGN_OR_RETURN(const std::set<SnapshotId> damaged, FindDamaged(state, view, known->first));
  for (const auto& [name, id] : known->second.names) {
    const SnapshotRecord& record = state.snapshots.Find(id)->record;
    // If the journal is the log, no answer leaves before the journal has what it shows.
    const bool mirrored = list.mirrored && (mirror.whole || mirror.mirrored >= record.sequence);
    const bool stored = record.unstored == 0 && !damaged.contains(id);
    list.snapshots.push_back({id, record.status, record.scheduled, record.unstored,
                              mirrored && stored, damaged.contains(id)});
  }
  return Answer(std::move(list));
}

}  // namespace jfs::ns
