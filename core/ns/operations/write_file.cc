#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/base/check.h"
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

// The calls that a writer makes after create or append: blocks, and the end of writing. Also the
// ways to take a file away from its writer.
namespace jfs::ns {
namespace {

// Finds the file that a call means, and checks that this client writes it.
absl::StatusOr<std::optional<Reply>> FindWritten(Transaction* tx, const CallContext& call,
                                                 const std::string& path, InodeId id,
                                                 const std::string& client, const char* operation,
                                                 FileAt* at) {
  JFS_RETURN_IF_REFUSED(FindFile(tx, call, path, id, client, operation, at));
  return CheckLease(tx, *at, id, client);
}

// Returns the length that an open block gets if its writer reports `bytes`. A draining data server
// may have stored bytes whose acknowledgement the writer has not seen.
uint64_t AtLeastStored(const FileRecord& file, const Block& last, uint64_t bytes) {
  return std::max(bytes, std::min(last.bytes, StoredBytes(file, last)));
}

// Returns what another block adds to the space in use. The new block counts as a full one from the
// beginning. The one before it counts with its real length from now on.
QuotaChange ChangeOfAddBlock(const FileRecord& before, uint64_t committed_bytes) {
  const uint64_t after = before.length - before.open_block_bytes.value_or(0) + committed_bytes;
  QuotaChange change;
  change.freed_space = (before.charged_bytes() - after) * before.replication;
  change.space = SpaceOf(before.block_size, before.replication);
  return change;
}

}  // namespace

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const AddBlock& op) {
  FileAt at;
  JFS_RETURN_IF_REFUSED(
      FindWritten(tx, call, op.path, op.file_id, op.client_name, "getAdditionalBlock", &at));
  FileRecord file = at.file->record.file;

  JFS_ASSIGN_OR_RETURN(const std::optional<StoredBlock> last, BlockFromEnd(tx, file, 1));
  // If the last block is complete and full, the client need not name it.
  const bool full = last && !file.open_block_bytes && !op.previous &&
                    (last->block.bytes == file.block_size ||
                     (last->block.bytes > file.block_size && tx->state().HasVersion(kVersion050)));
  if (!full && !SameBlock(op.previous, last)) {
    JFS_ASSIGN_OR_RETURN(const std::optional<StoredBlock> before, BlockFromEnd(tx, file, 2));
    // A block that was completed while empty is not one that an earlier attempt has added.
    const bool ended = last && last->block.bytes == 0 && !file.open_block_bytes &&
                       tx->state().HasVersion(kVersion050);
    if (!last || ended || !SameBlock(op.previous, before)) {
      return Refuse(Code::kPreviousBlockMismatch,
                    {at.path, op.previous ? BlockText(*op.previous) : "null",
                     last ? BlockText(last->block) : "null"});
    }
    // The client did not get our answer, and repeats its call. It gets the same block again.
    if (last->block.bytes != 0) {
      return Refuse(Code::kRetriedBlockHasBytes,
                    {BlockText(last->block), std::to_string(last->block.bytes)});
    }
    return WithWriter(Answer(last->block), file);
  }
  const uint64_t committed = file.open_block_bytes ? op.previous->bytes : 0;
  if (file.open_block_bytes && !file.recovering && !IsStored(file, last->block, committed)) {
    return Refuse(Code::kNotStoredYet, {at.path});
  }
  if (file.block_count >= tx->limits().max_blocks_per_file) {
    return Refuse(Code::kTooManyBlocks, {std::to_string(file.block_count),
                                         std::to_string(tx->limits().max_blocks_per_file)});
  }
  // HDFS names the path as it was sent, even if the file has moved.
  if (op.live_data_servers == 0) return Refuse(Code::kNoDataServers, {op.path});
  // The writer may no longer say how long its last block is.
  if (file.recovering) return Refuse(Code::kBlockUnderRecovery, {BlockText(last->block)});
  JFS_RETURN_IF_REFUSED(CheckQuota(tx, at.parent, ChangeOfAddBlock(file, committed)));

  if (file.open_block_bytes) CommitLastBlock(tx, &file, *last, committed);
  file.truncated_block_bytes.reset();
  const Block block = tx->NewBlock();
  AddOpenBlock(tx, &file, block);
  file.SetWriter(FirstServers(op.server, file.replication));
  UpdateFile(tx, at.parent, at.name, *at.file, file);
  return WithWriter(Answer(block), file);
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const AbandonBlock& op) {
  FileAt at;
  JFS_RETURN_IF_REFUSED(
      FindWritten(tx, call, op.path, op.file_id, op.client_name, "abandonBlock", &at));
  FileRecord file = at.file->record.file;
  JFS_ASSIGN_OR_RETURN(const std::optional<StoredBlock> last, BlockFromEnd(tx, file, 1));
  if (!last || last->block.id != op.block.id) return Reply{};
  FileHistory history(tx, file);
  JFS_ASSIGN_OR_RETURN(const std::optional<StoredBlock> previous, BlockFromEnd(tx, file, 2));
  DropLastBlock(tx, &history, &file, last->block, last->row_hash);
  tx->state().open_files.SetLastBlock(file.id, previous ? previous->block.id : 0);
  // If the block was waiting for recovery, that ends with it.
  file.open_block_bytes.reset();
  file.SetWriter("");
  file.recovering = false;
  file.truncated_block_bytes.reset();
  UpdateFile(tx, at.parent, at.name, *at.file, file);
  return Reply{};
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Fsync& op) {
  FileAt at;
  JFS_RETURN_IF_REFUSED(FindWritten(tx, call, op.path, op.file_id, op.client_name, "fsync", &at));
  if (op.last_block_length.value_or(0) == 0) return Reply{};
  FileRecord file = at.file->record.file;
  if (!file.open_block_bytes) return Refuse(Code::kNoOpenBlock, {at.path});
  JFS_ASSIGN_OR_RETURN(const std::optional<StoredBlock> last, BlockFromEnd(tx, file, 1));
  const uint64_t bytes = AtLeastStored(file, last->block, *op.last_block_length);
  CommitLastBlock(tx, &file, *last, bytes);
  file.open_block_bytes = bytes;
  UpdateFile(tx, at.parent, at.name, *at.file, file);
  return Reply{};
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Complete& op) {
  FileAt at;
  JFS_ASSIGN_OR_RETURN(
      const std::optional<Reply> refused,
      FindWritten(tx, call, op.path, op.file_id, op.client_name, "completeFile", &at));
  if (refused && refused->code != Code::kLeaseFileClosed) return *refused;
  FileRecord file = at.file->record.file;
  JFS_ASSIGN_OR_RETURN(const std::optional<StoredBlock> last, BlockFromEnd(tx, file, 1));
  if (refused) {
    // The file is closed. If the client names the same last block, it repeats its call because it
    // did not get our answer.
    if (SameBlock(op.last, last)) return Answer(Truth{true});
    return *refused;
  }

  if (file.open_block_bytes) {
    // Without the length of the last block the file is not finished. The client must ask again.
    if (!op.last) return Answer(Truth{false});
    if (file.recovering) return Refuse(Code::kBlockUnderRecovery, {BlockText(last->block)});
    const Block& stored = last->block;
    if (op.last->generation_stamp != stored.generation_stamp) {
      return Refuse(Code::kCommitStampMismatch, {BlockText(stored), BlockText(*op.last)});
    }
    if (op.last->id != stored.id) {
      return Refuse(Code::kCommitBlockMismatch,
                    {std::to_string(op.last->id), std::to_string(stored.id)});
    }
    if (!IsStored(file, stored, op.last->bytes)) return Answer(Truth{false});
    CommitLastBlock(tx, &file, *last, op.last->bytes);
  }
  Close(&file, tx->wall());
  AddCloseEvent(tx, at, file);
  UpdateFile(tx, at.parent, at.name, *at.file, file);
  return Answer(Truth{true});
}

namespace {

// Finds the open file whose last block is `wanted`, because the calls for pipelines name no path.
// Checks that `client` writes it. HDFS calls this checkUCBlock.
absl::StatusOr<std::optional<Reply>> FindByBlock(Transaction* tx, const CallContext& call,
                                                 const std::string& client, const Block& wanted,
                                                 FileAt* at, StoredBlock* block) {
  const auto not_found = [&] { return Refuse(Code::kBlockNotFound, {BlockText(wanted)}); };
  JFS_ASSIGN_OR_RETURN(std::optional<FileAt> file,
                       FindOpenFile(tx, tx->state().open_files.FindByBlock(wanted.id)));
  if (!file || !tx->tree().IsAtOrUnder(file->parent, call.root)) return not_found();
  const FileRecord& record = file->file->record.file;
  if (!record.open_block_bytes) return not_found();
  JFS_ASSIGN_OR_RETURN(const std::optional<StoredBlock> last, BlockFromEnd(tx, record, 1));
  if (!last || last->block.id != wanted.id) return not_found();
  if (record.recovering || IsUnknownWriter(tx, wanted.generation_stamp, last->block)) {
    return Refuse(Code::kBlockNotWritable, {BlockText(wanted)});
  }
  if (record.holder != client || wanted.generation_stamp < record.append_stamp) {
    return Refuse(Code::kBlockOfOtherHolder, {BlockText(wanted), client});
  }
  *at = *std::move(file);
  *block = *last;
  return std::nullopt;
}

}  // namespace

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call,
                              const UpdateBlockForPipeline& op) {
  FileAt at;
  StoredBlock stored;
  JFS_RETURN_IF_REFUSED(FindByBlock(tx, call, op.client_name, op.block, &at, &stored));
  // This only gives out the new stamp. updatePipeline then puts it on the block.
  Block block = op.block;
  block.generation_stamp = tx->NewGenerationStamp();
  Reply reply = WithWriter(Answer(block), at.file->record.file);
  // The block can be stored already, and the writer has not heard of it. It needs a token to ask.
  if (!tx->state().volumes.empty()) reply.file_id = at.file->record.file.id;
  return reply;
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const UpdatePipeline& op) {
  FileAt at;
  StoredBlock stored;
  JFS_RETURN_IF_REFUSED(FindByBlock(tx, call, op.client_name, op.old_block, &at, &stored));
  const Block& old = stored.block;
  FileRecord file = at.file->record.file;
  const uint64_t bytes = AtLeastStored(file, old, op.new_block.bytes);
  // The new stamp must have been given out after the old one, and the block must not get shorter.
  if (op.new_block.id != old.id || op.new_block.generation_stamp <= old.generation_stamp ||
      op.new_block.generation_stamp > tx->LastGenerationStamp() || bytes < old.bytes) {
    return Refuse(Code::kPipelineMismatch,
                  {BlockText(op.old_block), std::to_string(old.bytes), BlockText(op.new_block),
                   std::to_string(op.new_block.bytes)});
  }
  file.length += bytes - old.bytes;
  file.open_block_bytes = bytes;
  if (file.writer.empty()) ++tx->state().resumed_blocks;
  file.SetWriter(op.server.empty() ? file.writer : op.server);
  JFS_RETURN_IF_ERROR(UpdateCaptures(tx, old.id, [&](Capture& capture) {
    capture.writers = file.writer;
    capture.block.generation_stamp = op.new_block.generation_stamp;
  }));
  Block block = op.new_block;
  block.bytes = bytes;
  block.object = old.object;
  SetBlock(tx, &file, file.block_count - 1, block, stored.row_hash);
  UpdateFile(tx, at.parent, at.name, *at.file, file);
  return Reply{};
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const RecoverLease& op) {
  FileAt at;
  JFS_RETURN_IF_REFUSED(FindExistingFile(tx, call, op.path, "recoverLease", Access::kNone, &at));
  if (!at.file->record.file.open) return Answer(Truth{true});
  JFS_RETURN_IF_REFUSED(FindExistingFile(tx, call, op.path, "recoverLease", Access::kWrite, &at));
  JFS_ASSIGN_OR_RETURN(const bool closed, ReleaseFromWriter(tx, at, op.client_name));
  return Answer(Truth{closed});
}

absl::Status ReleaseLeaseNow(Transaction* tx, const ReleaseLease& op) {
  const auto lease = tx->state().open_files.leases().find(op.holder);
  // The lease that the leader means may be over: its holder closed all files, and may have a new
  // lease by now.
  if (lease == tx->state().open_files.leases().end() || lease->second.id != op.lease) {
    return absl::OkStatus();
  }
  // Copied, because each release changes the set. Deleted files are in it too, but are not found.
  const std::set<InodeId> files = lease->second.files;
  uint64_t released = 0;
  for (const InodeId id : files) {
    JFS_ASSIGN_OR_RETURN(const std::optional<FileAt> at, FindOpenFile(tx, id));
    if (!at) continue;
    JFS_RETURN_IF_ERROR(ReleaseFromWriter(tx, *at, kRecoveryHolder).status());
    if (++released == op.max_files) break;
  }
  return absl::OkStatus();
}

}  // namespace jfs::ns
