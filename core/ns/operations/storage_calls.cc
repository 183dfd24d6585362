#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

#include "core/base/status_macros.h"
#include "core/ns/api/refusal.h"
#include "core/ns/api/server_list.h"
#include "core/ns/operations/edit_replayer.h"
#include "core/ns/operations/find_block.h"
#include "core/ns/operations/open_file.h"
#include "core/ns/operations/operations.h"
#include "core/ns/operations/snapshot_importer.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"
#include "core/ns/tree/captures.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/retired_objects.h"
#include "core/ns/tree/tree_changes.h"

// Calls of data servers: which blocks are stored, which objects are corrupt, and which are deleted.
namespace jfs::ns {
namespace {

constexpr uint32_t kMaxStamps = 1 << 20;

// Finds an open file and its last block. Returns false unless that is `block` and is being written.
absl::StatusOr<bool> FindLastBlock(Transaction* tx, InodeId file, BlockId block, bool recovering,
                                   FileAt* at, StoredBlock* last) {
  JFS_ASSIGN_OR_RETURN(std::optional<FileAt> found, FindOpenFile(tx, file));
  if (!found) return false;
  const FileRecord& record = found->file->record.file;
  if (!record.open_block_bytes || record.recovering != recovering) return false;
  JFS_ASSIGN_OR_RETURN(const std::optional<StoredBlock> end, BlockFromEnd(tx, record, 1));
  if (end->block.id != block) return false;
  *at = *std::move(found);
  *last = *end;
  return true;
}

// Refuses an object that cannot be: its volume is not known, its stamp was never handed out, or it
// has fields that only the namespace sets.
std::optional<Reply> CheckObject(Transaction* tx, const Object& object) {
  if (object == Object{}) return std::nullopt;
  if (tx->state().volumes.count(object.volume) == 0) {
    return Refuse(Code::kUnfitVolume, {absl::StrCat("number ", object.volume)});
  }
  if (object.stamp > tx->LastGenerationStamp() || !object.base.empty() || object.lost) {
    return Refuse(Code::kUnfitVolume, {absl::StrCat("stamp ", object.stamp)});
  }
  return std::nullopt;
}

// Returns whether the stored bytes of the last block reach up to the start of a new extent.
bool Continues(const Object& object, const FileRecord& file, const Block& last) {
  if (object.start == 0) return true;
  return object.volume == last.object.volume && object.start <= StoredBytes(file, last) &&
         last.object.ExtendedBy(object).IsWellFormed();
}

// Gives the last block a new last extent, and all bytes of it. The extents that it covers die.
void PutObject(Transaction* tx, FileRecord* file, const Object& tail, StoredBlock* last) {
  Object object = last->block.object.ExtendedBy(tail);
  if (last->block.object.exists())
    FileHistory(tx, *file).RetireObject(file->block_count - 1, last->block, object);
  // The recovery of a block from an earlier cluster can bring bytes that a later writer has
  // appended there, in place of lost ones.
  const bool salvaged = file->recovering && !IsOwnStamp(tx->state(), last->block.generation_stamp);
  tx->Fail(UpdateCaptures(tx, last->block.id, [&](Capture& capture) {
    if (salvaged || !object.exists() || object.bytes < capture.block.bytes) return;
    capture.block.object = object;
    capture.stored_bytes = capture.block.bytes;
  }));
  file->length += object.bytes - last->block.bytes;
  last->block.bytes = object.bytes;
  last->block.object = std::move(object);
  UpdateLastBlock(tx, file, last);
}

// Returns whether this cluster has handed out the object's stamp. Any other object may be in use in
// the cluster that this one descends from, or in another branch.
bool IsOwnObject(Transaction* tx, const Object& object) {
  return object.exists() && !CheckObject(tx, object) && IsOwnStamp(tx->state(), object.stamp);
}

// Makes garbage of an object, unless an earlier attempt of the call may have given it to the block.
absl::Status BuryRefused(Transaction* tx, InodeId file_id, BlockId block, const Object& object) {
  JFS_ASSIGN_OR_RETURN(const FileById file, FindFileById(tx->state(), tx->view(), file_id));
  // A file also ends with a concat, and then its blocks live on in another one.
  if (file.ns == 0 && block <= tx->state().counters.highest_moved_block) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(const std::optional<BlockAt> at,
                       FindBlockOf(tx->view(), file.record, block));
  const bool has_it = at && at->block.object.HasExtent(object.stamp);
  if (!has_it) BuryExtent(tx, block, object);
  // FinishDeletes buries the objects of a deleted file. Its progress must not show in positions.
  if (!has_it || file.ns == 0) tx->MarkChanged();
  return absl::OkStatus();
}

Reply RefuseNotWritten(const auto& op) {
  return Refuse(Code::kBlockNotWritten, {absl::StrCat(op.block), absl::StrCat(op.file_id)});
}

// Refuses a StoreBlock or EndBlockRecovery that comes too late.
template <typename Op>
absl::StatusOr<Reply> RefuseLate(Transaction* tx, const Op& op) {
  const State& state = tx->state();
  if (state.Bound() && IsOwnObject(tx, op.object)) {
    JFS_RETURN_IF_ERROR(BuryRefused(tx, op.file_id, op.block, op.object));
  }
  return RefuseNotWritten(op);
}

// Records a forced recovery. One row stands for all of a block: it has the least length.
absl::Status RecordForced(Transaction* tx, InodeId file, const BlockAt& at, uint64_t bytes) {
  FaultTable& faults = tx->state().faults;
  JFS_ASSIGN_OR_RETURN(const std::vector<FaultRow> earlier, faults.Find(tx->view(), at.block.id));
  const uint64_t stamp = tx->LastGenerationStamp();
  for (const FaultRow& row : earlier) {
    if (row.record.fault != BlockFault::kIncomplete) continue;
    bytes = std::min(bytes, row.record.bytes);
    faults.Remove(row, &tx->rows());
  }
  FaultRecord record{BlockFault::kIncomplete, file, at.index, bytes, tx->wall()};
  if (tx->state().HasVersion(kVersion050))
    record.log_time_millis = std::max<uint64_t>(tx->state().counters.log_time_millis, 1);
  faults.Insert({at.block.id, stamp, record}, &tx->rows());
  return absl::OkStatus();
}

// Returns the writers of a block without this one.
std::string WithoutServer(const std::string& writers, const std::string& server) {
  std::vector<std::string> servers = ServersIn(writers);
  std::erase(servers, server);
  return ServerList(servers);
}

// The next witness needs the first gap that no witness has seen, so the newest one makes room.
void RecordGap(Transaction* tx, const StampGap& gap) {
  constexpr size_t kMaxGaps = 1024;
  AuthorityRecord authority = tx->state().authority;
  if (authority.gaps.size() >= kMaxGaps) authority.gaps.pop_back();
  authority.gaps.push_back(gap);
  tx->SetAuthority(std::move(authority));
}

void TrimGaps(Transaction* tx) {
  AuthorityRecord authority = tx->state().authority;
  if (authority.gaps.size() <= ReserveStamps::kKeptGaps) return;
  authority.gaps.erase(authority.gaps.begin(), authority.gaps.end() - ReserveStamps::kKeptGaps);
  tx->SetAuthority(std::move(authority));
}

}  // namespace

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const ReserveStamps& op) {
  const uint32_t count = std::clamp<uint32_t>(op.count, 1, kMaxStamps);
  const uint64_t first = tx->NewGenerationStamp();
  tx->state().counters.next_stamp += count - 1;
  if (count >= ReserveStamps::kLeastGap) {
    RecordGap(tx, {tx->state().position(), first - 1, tx->LastGenerationStamp()});
  }
  if (op.count == ReserveStamps::kConfirmGaps) TrimGaps(tx);
  return Answer(NewStamps{first, count});
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const BeginAppend& op) {
  FileAt at;
  StoredBlock last;
  JFS_ASSIGN_OR_RETURN(const bool found,
                       FindLastBlock(tx, op.file_id, op.block, /*recovering=*/false, &at, &last));
  if (!found || op.stamp != last.block.generation_stamp) return RefuseNotWritten(op);
  FileRecord file = at.file->record.file;
  file.awaits_appender = false;
  UpdateFile(tx, at.parent, at.name, *at.file, file);
  tx->MarkChanged();
  return Reply{};
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const StoreBlock& op) {
  FileAt at;
  StoredBlock last;
  JFS_ASSIGN_OR_RETURN(const bool found,
                       FindLastBlock(tx, op.file_id, op.block, /*recovering=*/false, &at, &last));
  if (!found) return RefuseLate(tx, op);
  JFS_RETURN_IF_REFUSED(CheckObject(tx, op.object));
  // The writer went on with another data server, or lost the file to another writer.
  const bool late = op.generation_stamp < last.block.generation_stamp;
  if (late && !tx->state().bugs.Has(PlantedBug::kD10LateStoreWins)) {
    return RefuseLate(tx, op);
  }
  if (IsUnknownWriter(tx, op.generation_stamp, last.block)) return RefuseLate(tx, op);
  // Data servers begin a block without asking, so an appender could have it begun again.
  // Masters of 0.4.0 also count the bytes behind a truncation, and all must give the same reply.
  FileRecord file = at.file->record.file;
  const uint64_t stored =
      tx->state().HasVersion(kVersion050) ? StoredBytes(file, last.block) : last.block.object.bytes;
  if (op.object.bytes < std::min(last.block.bytes, stored)) return RefuseLate(tx, op);
  if (!Continues(op.object, file, last.block)) return RefuseLate(tx, op);
  if (!op.contents.empty() && op.object.exists()) {
    tx->state().pending_objects.Insert({op.block, op.object.stamp}, {op.object.volume, op.contents},
                                       &tx->rows());
    tx->MarkChanged();
  }
  PutObject(tx, &file, op.object, &last);
  file.open_block_bytes = last.block.bytes;
  file.truncated_block_bytes.reset();
  file.SetWriter("");
  UpdateFile(tx, at.parent, at.name, *at.file, file);
  return Reply{};
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const ConfirmUploads& op) {
  State& state = tx->state();
  tx->MarkChanged();
  if (op.branch != state.Branch() || op.lineage != state.counters.lineage) return Reply{};
  for (const PendingObjectId& id : op.objects) {
    if (const std::optional<DeadObjectRecord> death = state.pending_objects.Remove(id, &tx->rows()))
      BuryExtent(tx, id.block, {death->volume, id.stamp, death->bytes});
  }
  return Reply{};
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const EndBlockRecovery& op) {
  FileAt at;
  StoredBlock last;
  JFS_ASSIGN_OR_RETURN(const bool found,
                       FindLastBlock(tx, op.file_id, op.block, /*recovering=*/true, &at, &last));
  if (!found) return RefuseLate(tx, op);
  JFS_RETURN_IF_REFUSED(CheckObject(tx, op.object));
  // Another server has ended that recovery, and the block was opened and lost again.
  if (op.generation_stamp != 0 && op.generation_stamp < last.block.generation_stamp) {
    return RefuseLate(tx, op);
  }
  FileRecord file = at.file->record.file;
  if (!Continues(op.object, file, last.block)) return RefuseLate(tx, op);
  if (op.object.exists()) {
    PutObject(tx, &file, op.object, &last);
    if (!file.writer.empty()) file.truncated_block_bytes.reset();
  } else if (const std::string others = WithoutServer(file.writer, op.server);
             !others.empty() && others != file.writer) {
    file.writer = others;
    UpdateFile(tx, at.parent, at.name, *at.file, file);
    return Answer(Truth{false});
  }
  const uint64_t bytes = BytesThatRemain(file, last.block);
  if (bytes > 0) RenewGenerationStamp(tx, &file, &last);
  const BlockAt recovered{file.block_count - 1, last.block};
  CloseWithBytes(tx, &file, last, bytes);
  AddCloseEvent(tx, at, file);
  UpdateFile(tx, at.parent, at.name, *at.file, file);
  if (op.forced) JFS_RETURN_IF_ERROR(RecordForced(tx, file.id, recovered, bytes));
  return Answer(Truth{true});
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const DiscardObject& op) {
  if (IsOwnObject(tx, op.object)) BuryExtent(tx, op.block, op.object);
  tx->MarkChanged();
  return Reply{};
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const StoreCapture& op) {
  tx->MarkChanged();
  if (!IsOwnObject(tx, op.object)) return Reply{};
  JFS_ASSIGN_OR_RETURN(const std::vector<Capture> captures,
                       ReadCaptures(tx->state(), tx->view(), op.block, /*stored=*/false));
  // Earlier captures of the same writer can share the object. But if the one that was meant does
  // not take it, this may be the repetition of a call whose object is garbage.
  for (auto at = std::ranges::find(captures, op.snapshot, &Capture::snapshot);
       at != captures.end() && at->last_stamp == op.last_stamp; ++at) {
    JFS_ASSIGN_OR_RETURN(const bool taken, CompleteCapture(tx, *at, op.object));
    if (!taken) break;
  }
  BuryExtent(tx, op.block, op.object);
  return Reply{};
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const ForgetObjects& op) {
  if (op.objects.empty()) return Reply{};
  for (const DeadObjectId& id : op.objects) {
    const std::string key = DeadObjectKey(id);
    std::string value;
    bool found = false;
    JFS_RETURN_IF_ERROR(tx->view().Get(key, &value, &found));
    if (!found) continue;
    tx->rows().Remove(key, RowHash(key, value));
  }
  // No read shows a difference, but the mirror needs this change.
  tx->MarkChanged();
  return Reply{};
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const MarkBlock& op) {
  if (op.fault == BlockFault::kIncomplete) return Reply{};
  // How far snapshots are cleaned up must not show in positions.
  if (tx->snapshots().header().next > 1) tx->MarkChanged();
  JFS_ASSIGN_OR_RETURN(const auto kept,
                       ReadKeptExtent(tx->state(), tx->view(), op.block, op.stamp));
  JFS_ASSIGN_OR_RETURN(const FileById file, FindFileById(tx->state(), tx->view(), op.file_id));
  std::optional<BlockAt> at;
  if (kept.has_value()) {
    at = {0, {.id = op.block, .object = kept->object}};
  } else if (file.ns != 0) {
    JFS_ASSIGN_OR_RETURN(at, FindBlockOf(tx->view(), file.record, op.block));
  }
  if (!at || !at->block.object.HasExtent(op.stamp)) return Reply{};
  if (op.fault != BlockFault::kNone && kept.has_value()) {
    if (kept->file_id < kFirstOwnInode) NoteDamagedSnapshot(tx);
  } else if (op.fault != BlockFault::kNone && tx->state().IsMigrating(file.parent) &&
             op.file_id < kFirstOwnInode) {
    // The source still has it.
    const Caller superuser{.superuser = true};
    return EditReplayer(tx, {superuser, tx->state().Root(file.ns)})
        .RecopyBlock(op.file_id, at->index);
  }

  // The verdict is about the whole block, so it replaces one about another extent.
  FaultTable& faults = tx->state().faults;
  JFS_ASSIGN_OR_RETURN(const std::vector<FaultRow> earlier,
                       faults.FindLosses(tx->view(), op.block));
  for (const FaultRow& row : earlier) {
    if (!at->block.object.HasExtent(row.stamp)) continue;
    if (row.stamp == op.stamp && row.record.fault == op.fault) return Reply{};
    faults.Remove(row, &tx->rows());
    tx->MarkChanged();
  }
  if (op.fault == BlockFault::kNone) return Reply{};
  faults.Insert({op.block, op.stamp, {op.fault, op.file_id, at->index}}, &tx->rows());
  tx->MarkChanged();
  return Reply{};
}

}  // namespace jfs::ns
