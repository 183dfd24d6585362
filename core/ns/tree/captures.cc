#include "core/ns/tree/captures.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/status_macros.h"
#include "core/ns/tables/kept_rows.h"

namespace jfs::ns {
namespace {

SnapshotSet SnapshotSetOfCapture(Transaction* tx, const Capture& capture) {
  return {{tx->snapshots().Find(capture.snapshot)->root, capture.snapshot, capture.snapshot}};
}

// REQUIRES: it is new, or was not stored so far.
absl::Status WriteCapture(Transaction* tx, const Capture& capture) {
  const std::string key = CaptureKey(/*stored=*/false, capture.block.id, capture.snapshot);
  JFS_ASSIGN_OR_RETURN(const KeptRow before, ReadKeptRow(tx->view(), key));
  const KeptRow after{SnapshotSetOfCapture(tx, capture), {}, EncodeRecord(capture)};
  tx->kept().Write(key, before, capture.stored() ? KeptRow() : after);
  if (capture.stored())
    tx->kept().Write(CaptureKey(/*stored=*/true, capture.block.id, capture.snapshot), {}, after);

  SnapshotTable::Snapshot snapshot = *tx->snapshots().Find(capture.snapshot);
  if (before.snapshot_set.empty()) ++snapshot.record.unstored;
  if (capture.stored()) --snapshot.record.unstored;
  snapshot.record.sequence = tx->state().counters.sequence + 1;
  tx->snapshots().Put(capture.snapshot, snapshot, &tx->rows());
  tx->MarkChanged();
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::optional<Capture>> ReadCapture(const kv::View& view, BlockId block,
                                                   SnapshotId snapshot) {
  for (const bool stored : {true, false}) {
    const std::string key = CaptureKey(stored, block, snapshot);
    JFS_ASSIGN_OR_RETURN(const KeptRow row, ReadKeptRow(view, key));
    if (row.snapshot_set.empty()) continue;
    Capture capture;
    if (!DecodeRecord(row.value, &capture)) return CorruptRow(key);
    return capture;
  }
  return std::nullopt;
}

absl::StatusOr<std::vector<Capture>> ReadCaptures(const State& state, const kv::View& view,
                                                  BlockId block, bool stored, size_t limit) {
  std::vector<Capture> captures;
  const SnapshotHeader& header = state.snapshots.header();
  if ((stored ? header.stored_captures : header.captures) == 0) return captures;
  const auto at = view.Scan(CaptureKey(stored, block, UINT64_MAX), CaptureKey(stored, block, 0));
  for (; at->Valid() && captures.size() < limit; at->Next()) {
    KeptRow row;
    Capture capture;
    if (!DecodeKept(at->value(), &row, &capture)) return CorruptRow(at->key());
    if (state.snapshots.Find(capture.snapshot) != nullptr) captures.push_back(std::move(capture));
  }
  JFS_RETURN_IF_ERROR(at->status());
  return captures;
}

absl::Status AddCapture(Transaction* tx, const Capture& capture) {
  const Block& block = capture.block;
  JFS_ASSIGN_OR_RETURN(const std::vector<Capture> last,
                       ReadCaptures(tx->state(), tx->view(), block.id, /*stored=*/true, 1));
  Capture continued = capture;
  if (!last.empty() && last[0].block.generation_stamp == block.generation_stamp &&
      last[0].stored_bytes > capture.stored_bytes) {
    const Object& object = continued.block.object = last[0].block.object;
    continued.stored_bytes = last[0].stored_bytes;
    for (const Extent& extent : object.extents()) {
      if (block.object.HasExtent(extent.stamp)) continue;
      const Object alone{object.volume, extent.stamp, extent.end, extent.crc32c, extent.start};
      JFS_RETURN_IF_ERROR(tx->kept().KeepExtent(SnapshotSetOfCapture(tx, capture), block.id,
                                                {capture.file_id, alone}, capture.replication));
    }
  }
  return WriteCapture(tx, continued);
}

absl::Status UpdateCaptures(Transaction* tx, BlockId block,
                            absl::FunctionRef<void(Capture&)> change) {
  JFS_ASSIGN_OR_RETURN(const std::vector<Capture> captures,
                       ReadCaptures(tx->state(), tx->view(), block, /*stored=*/false));
  for (const Capture& before : captures) {
    Capture after = before;
    if (before.last_stamp == 0) change(after);
    if (after != before) JFS_RETURN_IF_ERROR(WriteCapture(tx, after));
  }
  return absl::OkStatus();
}

absl::StatusOr<bool> CompleteCapture(Transaction* tx, Capture capture, const Object& tail) {
  Block& block = capture.block;
  if (tail.start > capture.stored_bytes || tail.bytes < block.bytes) return false;
  if (tail.start > 0 && tail.volume != block.object.volume) return false;
  block.object = block.object.ExtendedBy(tail);
  if (!block.object.IsWellFormed()) return false;
  capture.stored_bytes = block.bytes;
  JFS_RETURN_IF_ERROR(tx->kept().KeepExtent(SnapshotSetOfCapture(tx, capture), block.id,
                                            {capture.file_id, tail}, capture.replication));
  JFS_RETURN_IF_ERROR(WriteCapture(tx, capture));
  return true;
}

}  // namespace jfs::ns
