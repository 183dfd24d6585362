#include "core/ns/tree/retired_objects.h"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/base/status_macros.h"
#include "core/ns/tables/snapshot_view.h"
#include "core/ns/tree/captures.h"

namespace jfs::ns {
namespace {

// REQUIRES: the snapshot contains the file.
absl::StatusOr<bool> HasExtentAt(const SnapshotView& view, const BlockPlace& place,
                                 uint64_t stamp) {
  JFS_ASSIGN_OR_RETURN(const std::optional<FilePlaceRecord> where,
                       ReadFilePlace(view, place.file_id));
  if (!where.has_value()) return CorruptRow(FilePlaceKey(place.file_id));
  JFS_ASSIGN_OR_RETURN(const std::optional<EntryRow> entry,
                       ReadEntry(view, where->directory, where->name));
  if (!entry.has_value() || entry->record.id() != place.file_id)
    return CorruptRow(EntryKey(where->directory, where->name));
  if (place.index >= entry->record.file.block_count) return false;
  uint64_t unused_hash = 0;
  JFS_ASSIGN_OR_RETURN(const Block block,
                       ReadBlock(view, entry->record.file, place.index, &unused_hash));
  return block.object.HasExtent(stamp);
}

// The file has had the extent until now, so all of its snapshots from some moment on have it.
absl::StatusOr<SnapshotSet> SnapshotSetOfExtent(Transaction* tx, const BlockPlace& place,
                                                BlockId block, uint64_t stamp) {
  SnapshotSet found;
  if (place.snapshot_set.empty() || tx->state().bugs.Has(PlantedBug::kN40SnapshotLosesObject))
    return found;
  for (const SnapshotRange& range : place.snapshot_set) {
    const std::span<const SnapshotId> ids = tx->snapshots().In(range);
    size_t low = 0;
    // Most files are written once, so the search tries the oldest snapshot first.
    for (size_t high = ids.size(), tried = 0; low < high; tried = (low + high) / 2) {
      JFS_ASSIGN_OR_RETURN(
          const bool has,
          HasExtentAt(SnapshotView(&tx->view(), range.root, ids[tried]), place, stamp));
      if (has) {
        high = tried;
      } else {
        low = tried + 1;
      }
    }
    if (low < ids.size()) found.push_back({range.root, ids[low], ids.back()});
  }
  // An earlier snapshot can have got it for the bytes that were not stored then.
  JFS_ASSIGN_OR_RETURN(const std::vector<Capture> captures,
                       ReadCaptures(tx->state(), tx->view(), block, /*stored=*/true));
  for (const Capture& capture : captures) {
    if (capture.block.object.HasExtent(stamp))
      found.push_back(
          {tx->snapshots().Find(capture.snapshot)->root, capture.snapshot, capture.snapshot});
  }
  return found;
}

absl::Status BuryUnlessKept(Transaction* tx, BlockId block, const Object& object) {
  State& state = tx->state();
  JFS_ASSIGN_OR_RETURN(const auto kept, ReadKeptExtent(state, tx->view(), block, object.stamp));
  if (kept.has_value()) return absl::OkStatus();
  // The mutation gets its position when it is complete.
  const Position died = Position::Of(state.counters.lineage, state.counters.sequence + 1);
  const DeadObjectRecord record{object.volume, object.last().bytes(),
                                state.counters.log_time_millis};
  tx->rows().Insert(DeadObjectKey({died.packed, block, object.stamp}), EncodeRecord(record));
  JFS_ASSIGN_OR_RETURN(const std::vector<FaultRow> faults,
                       state.faults.FindLosses(tx->view(), block));
  for (const FaultRow& row : faults) {
    if (row.stamp == object.stamp) state.faults.Remove(row, &tx->rows());
  }
  return absl::OkStatus();
}

}  // namespace

void RetireObject(Transaction* tx, const BlockPlace& place, const Block& block,
                  const Object& successor) {
  for (const Extent& extent : block.object.extents()) {
    if (successor.HasExtent(extent.stamp)) continue;
    const absl::StatusOr<SnapshotSet> snapshot_set =
        SnapshotSetOfExtent(tx, place, block.id, extent.stamp);
    if (!snapshot_set.ok()) return tx->Fail(snapshot_set.status());
    const Object alone{block.object.volume, extent.stamp, extent.end, extent.crc32c, extent.start};
    if (snapshot_set->empty()) {
      BuryExtent(tx, block.id, alone);
    } else {
      tx->Fail(tx->kept().KeepExtent(*snapshot_set, block.id, {place.file_id, alone},
                                     place.replication));
    }
  }
}

void BuryExtent(Transaction* tx, BlockId block, const Object& object) {
  tx->Fail(BuryUnlessKept(tx, block, object));
}

absl::StatusOr<std::optional<KeptExtent>> ReadKeptExtent(const State& state, const kv::View& view,
                                                         BlockId block, uint64_t stamp,
                                                         SnapshotSet* snapshot_set) {
  if (state.snapshots.header().index_rows == 0) return std::nullopt;
  const std::string key = KeptExtentKey(block, stamp);
  JFS_ASSIGN_OR_RETURN(KeptRow row, ReadKeptRow(view, key));
  if (row.snapshot_set.empty()) return std::nullopt;
  KeptExtent extent;
  if (!DecodeRecord(row.value, &extent)) return CorruptRow(key);
  if (snapshot_set != nullptr) *snapshot_set = std::move(row.snapshot_set);
  return extent;
}

}  // namespace jfs::ns
