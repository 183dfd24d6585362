#include "core/ns/tree/retired_objects.h"

#include <algorithm>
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

SnapshotSet FindSnapshotSet(Transaction* tx, const FileRecord& file) {
  if (tx->snapshots().empty()) return {};
  const auto place = ReadFilePlace(tx->view(), file.id);
  tx->Fail(place.status());
  if (!place.ok() || !place->has_value()) return {};
  return tx->snapshots().SnapshotSetOf(tx->tree().FindCached((*place)->directory), file);
}

// REQUIRES: the snapshot contains the file.
absl::StatusOr<FileRecord> ReadFileIn(const SnapshotView& view, InodeId file_id) {
  JFS_ASSIGN_OR_RETURN(const std::optional<FilePlaceRecord> where, ReadFilePlace(view, file_id));
  if (!where.has_value()) return CorruptRow(FilePlaceKey(file_id));
  JFS_ASSIGN_OR_RETURN(std::optional<EntryRow> entry,
                       ReadEntry(view, where->directory, where->name));
  if (!entry.has_value() || entry->record.id() != file_id)
    return CorruptRow(EntryKey(where->directory, where->name));
  return std::move(entry->record.file);
}

// Returns the first index that satisfies `holds`, as all later ones do, or `count`. Most files are
// written once, so it tries 0 first.
absl::StatusOr<size_t> BisectFromOldest(size_t count,
                                        absl::FunctionRef<absl::StatusOr<bool>(size_t)> holds) {
  size_t low = 0;
  for (size_t high = count, tried = 0; low < high; tried = (low + high) / 2) {
    JFS_ASSIGN_OR_RETURN(const bool found, holds(tried));
    if (found) {
      high = tried;
    } else {
      low = tried + 1;
    }
  }
  return low;
}

absl::Status BuryUnlessKept(Transaction* tx, BlockId block, const Object& object) {
  State& state = tx->state();
  JFS_ASSIGN_OR_RETURN(const auto kept, ReadKeptExtent(state, tx->view(), block, object.stamp));
  if (kept.has_value()) return absl::OkStatus();
  // The mutation gets its position when it is complete.
  const Position died = Position::Of(state.counters.lineage, state.counters.sequence + 1);
  const DeadObjectRecord record{object.volume, object.last().bytes(),
                                state.counters.log_time_millis};
  if (!state.pending_objects.NoteDeath({block, object.stamp}, record, &tx->rows()))
    tx->rows().Insert(DeadObjectKey({died.packed, block, object.stamp}), EncodeRecord(record));
  JFS_ASSIGN_OR_RETURN(const std::vector<FaultRow> faults,
                       state.faults.FindLosses(tx->view(), block));
  for (const FaultRow& row : faults) {
    if (row.stamp == object.stamp) state.faults.Remove(row, &tx->rows());
  }
  return absl::OkStatus();
}

}  // namespace

FileHistory::FileHistory(Transaction* tx, SnapshotSet snapshot_set, InodeId file_id,
                         uint32_t replication)
    : tx_(tx),
      snapshot_set_(std::move(snapshot_set)),
      file_id_(file_id),
      replication_(replication) {
  std::erase_if(snapshot_set_,
                [tx](const SnapshotRange& range) { return tx->snapshots().In(range).empty(); });
}

FileHistory::FileHistory(Transaction* tx, const FileRecord& file)
    : FileHistory(tx, FindSnapshotSet(tx, file), file.id, file.replication) {}

absl::StatusOr<bool> FileHistory::HasExtent(SnapshotId snapshot, uint64_t index, uint64_t stamp) {
  const SnapshotView view(&tx_->view(), tx_->snapshots().Find(snapshot)->root, snapshot);
  if (!records_.contains(snapshot)) {
    JFS_ASSIGN_OR_RETURN(FileRecord record, ReadFileIn(view, file_id_));
    record.trace = SnapshotTrace();
    records_.emplace(snapshot, std::move(record));
  }
  const FileRecord& file = records_.at(snapshot);
  if (index >= file.block_count) return false;
  uint64_t unused_hash = 0;
  JFS_ASSIGN_OR_RETURN(const Block block, ReadBlock(view, file, index, &unused_hash));
  return block.object.HasExtent(stamp);
}

// The file has had the extent until now, so all of its snapshots from some moment on have it.
absl::StatusOr<SnapshotSet> FileHistory::FindExtent(uint64_t index, BlockId block, uint64_t stamp) {
  SnapshotSet found;
  if (snapshot_set_.empty() || tx_->state().bugs.Has(PlantedBug::kN40SnapshotLosesObject))
    return found;
  const SnapshotTable& table = tx_->snapshots();
  for (std::span<const SnapshotRange> rest = snapshot_set_; !rest.empty();) {
    const std::span<const SnapshotRange> ranges = TakeFirstRoot(&rest);
    const auto ends_with_it = [&](size_t i) {
      return HasExtent(table.In(ranges[i]).back(), index, stamp);
    };
    // If no earlier range has it, the last one is searched.
    JFS_ASSIGN_OR_RETURN(const size_t range, BisectFromOldest(ranges.size() - 1, ends_with_it));
    const std::span<const SnapshotId> ids = table.In(ranges[range]);
    const auto has_it = [&](size_t i) { return HasExtent(ids[i], index, stamp); };
    JFS_ASSIGN_OR_RETURN(const size_t first, BisectFromOldest(ids.size(), has_it));
    if (first < ids.size()) found.push_back({ranges[range].root, ids[first], ranges.back().last});
  }
  // An earlier snapshot can have got it for the bytes that were not stored then.
  JFS_ASSIGN_OR_RETURN(const std::vector<Capture> captures,
                       ReadCaptures(tx_->state(), tx_->view(), block, /*stored=*/true));
  captures_read_ += captures.size();
  for (const Capture& capture : captures) {
    if (capture.block.object.HasExtent(stamp))
      found.push_back({table.Find(capture.snapshot)->root, capture.snapshot, capture.snapshot});
  }
  return found;
}

void FileHistory::RetireObject(uint64_t index, const Block& block, const Object& successor) {
  for (const Extent& extent : block.object.extents()) {
    if (successor.HasExtent(extent.stamp)) continue;
    const absl::StatusOr<SnapshotSet> snapshot_set = FindExtent(index, block.id, extent.stamp);
    if (!snapshot_set.ok()) return tx_->Fail(snapshot_set.status());
    const Object alone{block.object.volume, extent.stamp, extent.end, extent.crc32c, extent.start};
    if (snapshot_set->empty()) {
      BuryExtent(tx_, block.id, alone);
    } else {
      tx_->Fail(tx_->kept().KeepExtent(*snapshot_set, block.id, {file_id_, alone}, replication_));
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
