#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/status_macros.h"
#include "core/ns/api/refusal.h"
#include "core/ns/api/server_list.h"
#include "core/ns/operations/locations.h"
#include "core/ns/operations/open_file.h"
#include "core/ns/operations/operations.h"
#include "core/ns/tree/captures.h"
#include "core/ns/tree/quota.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/tree_changes.h"
#include "core/ns/tree/zones.h"

// Append and truncate: calls that open an existing file.
namespace jfs::ns {
namespace {

// Returns where the block that contains `offset` begins. REQUIRES: offset < file.length.
absl::StatusOr<uint64_t> StartOfBlockAt(Transaction* tx, const FileRecord& file, uint64_t offset) {
  uint64_t start = file.length;
  for (uint64_t back = 1; start > offset; ++back) {
    JFS_ASSIGN_OR_RETURN(const std::optional<StoredBlock> block, BlockFromEnd(tx, file, back));
    if (!block || block->block.bytes > start) {
      return absl::DataLossError(
          absl::StrCat("the blocks of file ", file.id, " do not add up to its length"));
    }
    start -= block->block.bytes;
  }
  return start;
}

// Returns an object without the extents that begin after its first `bytes` bytes.
// REQUIRES: bytes > 0.
Object WithoutExtentsAfter(Object object, uint64_t bytes) {
  while (object.start >= bytes) {
    const Extent last = object.base.back();
    object.base.pop_back();
    object.stamp = last.stamp;
    object.start = last.start;
    object.bytes = last.end;
    object.crc32c = last.crc32c;
  }
  return object;
}

}  // namespace

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Append& op) {
  Resolved found;
  JFS_RETURN_IF_REFUSED(Walk(tx->state(), tx->view(), call.caller, call.root, op.path,
                             Purpose::kChange, "append", &found));
  if (found.is_directory()) return Refuse(Code::kAppendToDirectory, {found.path.text()});
  if (!found.is_file())
    return Refuse(Code::kAppendNotFound, {found.path.text(), call.caller.address});
  JFS_RETURN_IF_REFUSED(CheckAccess(call.caller, found, Access::kWrite));
  FileStatus crypto;
  JFS_RETURN_IF_REFUSED(OpenEncryption(tx->state(), tx->view(), found, &crypto));
  FileAt at = FileOf(std::move(found));
  JFS_RETURN_IF_REFUSED(
      TakeFromWriter(tx, call.caller, "APPEND_FILE", op.client_name, op.expired_lease, &at));

  FileRecord file = at.file->record.file;
  JFS_ASSIGN_OR_RETURN(std::optional<StoredBlock> last, BlockFromEnd(tx, file, 1));
  AppendPoint point;
  const bool into_last = last && last->block.bytes != file.block_size;
  if (into_last && last->block.bytes < file.block_size) {
    // HDFS checks this even if the client wants a new block.
    QuotaChange change;
    change.space = SpaceOf(file.block_size - last->block.bytes, file.replication);
    JFS_RETURN_IF_REFUSED(CheckQuota(tx, at.parent, change));
  }
  if (into_last && !op.new_block) {
    // This writer may put other bytes where a forced recovery has cut the block.
    JFS_RETURN_IF_ERROR(UpdateCaptures(tx, last->block.id, [tx](Capture& capture) {
      capture.last_stamp = tx->LastGenerationStamp();
    }));
    // Replicas of earlier writers become stale, also if this client never asks for a new stamp.
    if (tx->state().Bound() && !tx->state().bugs.Has(PlantedBug::kD31AppendKeepsStamp)) {
      RenewGenerationStamp(tx, &file, &*last);
    }
    file.open_block_bytes = last->block.bytes;
    file.SetWriter(FirstServers(op.server, file.replication));
    if (!file.writer.empty() && tx->state().HasVersion(kVersion050)) {
      file.awaits_appender = last->block.object.exists();
      file.append_stamp = last->block.generation_stamp;
    }
    // The object can still have bytes that a truncation has removed. They must not count as bytes
    // of this writer.
    if (last->block.bytes < last->block.object.bytes &&
        !tx->state().bugs.Has(PlantedBug::kD21CutBytesComeBack)) {
      file.truncated_block_bytes = last->block.bytes;
    }
  }
  if (last) tx->state().open_files.SetLastBlock(file.id, last->block.id);
  // A writer that starts a new block needs the last one too: it names it as `previous`.
  if (last && (into_last || op.new_block)) {
    point.last_block = last->block;
    point.last_block->object = {};
    point.last_block->origin = {};
    point.offset = file.length - last->block.bytes;
  }
  Open(&file, op.client_name, call.caller.address);
  UpdateFile(tx, at.parent, at.name, *at.file, file);
  point.status = StatusOf(file, PolicyIn(at.parent));
  point.status.in_zone = crypto.in_zone;
  point.status.encryption = std::move(crypto.encryption);
  tx->AddEvent(call.root,
               {.kind = FileEvent::Kind::kAppend, .path = at.path, .flag = op.new_block});
  return WithWriter(Answer(std::move(point)), file);
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Truncate& op) {
  FileAt at;
  JFS_RETURN_IF_REFUSED(FindExistingFile(tx, call, op.path, "truncate", Access::kWrite, &at));
  {
    // A client that did not get our answer repeats its call.
    const FileRecord& file = at.file->record.file;
    if (file.truncated_block_bytes && file.recovering && file.writer.empty()) {
      const uint64_t under_way = file.length - *file.open_block_bytes + *file.truncated_block_bytes;
      if (op.new_length == under_way) return Answer(Truth{false});
      return Refuse(Code::kBeingTruncated, {at.path, op.client_name, call.caller.address});
    }
  }
  JFS_RETURN_IF_REFUSED(
      TakeFromWriter(tx, call.caller, "TRUNCATE_FILE", op.client_name, op.expired_lease, &at));

  FileRecord file = at.file->record.file;
  if (op.new_length == file.length) return Answer(Truth{true});
  if (op.new_length > file.length) {
    return Refuse(Code::kTruncateTooLarge,
                  {std::to_string(file.length), std::to_string(op.new_length)});
  }
  // Objects in a store need not be cut: readers get only the first bytes. Without a store, a block
  // must be cut by data servers, and counts as a full one until that is done.
  const bool at_once = !tx->state().volumes.empty();
  JFS_ASSIGN_OR_RETURN(const uint64_t cut_start, StartOfBlockAt(tx, file, op.new_length));
  if (!at_once && cut_start < op.new_length && cut_start + file.block_size > file.length) {
    QuotaChange change;
    change.space = SpaceOf(cut_start + file.block_size - file.length, file.replication);
    JFS_RETURN_IF_REFUSED(CheckQuota(tx, at.parent, change));
  }
  file.mtime = tx->wall();
  FileHistory history(tx, file);
  while (file.block_count > 0) {
    JFS_ASSIGN_OR_RETURN(const std::optional<StoredBlock> last, BlockFromEnd(tx, file, 1));
    const uint64_t bytes = last->block.bytes;
    // Empty blocks at the new end go, too, as in HDFS.
    if (file.length == op.new_length && bytes > 0) break;
    const uint64_t start = file.length - bytes;
    if (start < op.new_length && at_once) {
      // A data server remembers how long the block was with its old stamp.
      StoredBlock cut = *last;
      cut.block.generation_stamp = tx->NewGenerationStamp();
      cut.block.object = WithoutExtentsAfter(last->block.object, op.new_length - start);
      history.RetireObject(file.block_count - 1, last->block, cut.block.object);
      CommitLastBlock(tx, &file, cut, op.new_length - start);
      break;
    }
    if (start < op.new_length) {
      // Only data servers can cut a block. The file stays open until they have done it.
      Open(&file, op.client_name, call.caller.address);
      tx->state().open_files.SetLastBlock(file.id, last->block.id);
      file.open_block_bytes = bytes;
      file.recovering = true;
      file.truncated_block_bytes = op.new_length - start;
      break;
    }
    DropLastBlock(tx, &history, &file, last->block, last->row_hash);
  }
  UpdateFile(tx, at.parent, at.name, *at.file, file);
  tx->AddEvent(call.root,
               {.kind = FileEvent::Kind::kTruncate, .path = at.path, .bytes = op.new_length});
  // HDFS closes the file when it has cut a block.
  if (at_once && cut_start < op.new_length) AddCloseEvent(tx, at, file);
  return Answer(Truth{!file.recovering});
}

}  // namespace jfs::ns
