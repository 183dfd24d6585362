#include "core/ns/operations/open_file.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "core/ns/api/path.h"
#include "core/ns/api/refusal.h"
#include "core/ns/rows/keys.h"
#include "core/ns/tree/reserved_path.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/tree_changes.h"

namespace jfs::ns {

absl::StatusOr<std::optional<FileAt>> FindOpenFile(Transaction* tx, InodeId id) {
  const OpenFiles::File* const open = tx->state().open_files.Find(id);
  if (open == nullptr) return std::nullopt;
  Directory* const parent = tx->tree().FindCached(open->record.directory);
  // A deleted file keeps its entry until FinishDeletes removes it.
  if (parent == nullptr || !tx->tree().IsLive(parent)) return std::nullopt;
  JFS_ASSIGN_OR_RETURN(std::optional<EntryRow> row,
                       ReadEntry(tx->view(), parent->id, open->record.name));
  if (!row || row->record.file.id != id) {
    return CorruptRow(EntryKey(parent->id, open->record.name));
  }
  FileAt at;
  at.path = parent->root_of != 0 ? "/" : tx->tree().PathOf(parent) + "/";
  at.path += open->record.name;
  at.parent = parent;
  at.name = open->record.name;
  at.file = std::move(row);
  return at;
}

absl::StatusOr<std::optional<Reply>> FindFile(Transaction* tx, const CallContext& call,
                                              const std::string& path, InodeId id,
                                              const std::string& client, const char* operation,
                                              FileAt* at) {
  Resolved found;
  if (id == 0) {
    JFS_RETURN_IF_REFUSED(Walk(tx->state(), tx->view(), call.caller, call.root, path,
                               Purpose::kChange, operation, &found));
  } else {
    JFS_ASSIGN_OR_RETURN(std::optional<Path> place,
                         PathOfInode(tx->tree(), tx->view(), call.root, id));
    bool visible = place.has_value();
    if (visible) {
      JFS_ASSIGN_OR_RETURN(found, Resolve(tx->tree(), tx->view(), call.root, *std::move(place)));
      found.by_id = true;
      const bool holds = found.is_file() && found.file->record.file.open &&
                         found.file->record.file.holder == client && client != kRecoveryHolder;
      visible = holds || !CheckTraverse(call.caller, found, /*creating=*/false).has_value();
    }
    if (!visible) {
      // Refusals then name the path that the writer sent.
      const std::optional<Path> asked = Path::Parse(path);
      if (!asked) return Refuse(Code::kPathNotAbsolute, {path});
      at->path = asked->text();
      return std::nullopt;
    }
  }
  if (found.is_file()) {
    *at = FileOf(std::move(found));
  } else {
    at->path = found.path.text();
    at->is_directory = found.is_directory();
  }
  return std::nullopt;
}

FileAt FileOf(Resolved at) {
  FileAt found;
  found.path = at.path.text();
  found.parent = at.parent();
  found.name = std::string(at.path.last());
  found.file = std::move(at.file);
  return found;
}

absl::StatusOr<std::optional<Reply>> FindExistingFile(Transaction* tx, const CallContext& call,
                                                      const std::string& path,
                                                      const char* operation, Access access,
                                                      FileAt* at) {
  Resolved found;
  JFS_RETURN_IF_REFUSED(Walk(tx->state(), tx->view(), call.caller, call.root, path,
                             Purpose::kChange, operation, &found));
  at->path = found.path.text();
  if (access != Access::kNone) JFS_RETURN_IF_REFUSED(CheckAccess(call.caller, found, access));
  if (!found.is_file()) {
    return Refuse(found.exists() ? Code::kNotAFile : Code::kFileNotFound, {at->path});
  }
  *at = FileOf(std::move(found));
  return std::nullopt;
}

std::optional<Reply> CheckLease(Transaction* tx, const FileAt& at, InodeId given_id,
                                const std::string& client) {
  Code code = Code::kOk;
  if (at.is_directory) {
    code = Code::kLeaseNotFile;
  } else if (!at.file.has_value()) {
    code = Code::kLeaseFileNotFound;
  } else if (!at.file->record.file.open) {
    code = Code::kLeaseFileClosed;
  } else if (at.file->record.file.holder != client || client == kRecoveryHolder) {
    // No client may use the master's own name.
    code = Code::kLeaseNotOwner;
  }
  if (code == Code::kOk) return std::nullopt;
  Reply reply = Refuse(code, {at.path, std::to_string(given_id), client,
                              std::to_string(tx->state().CountOpenFiles(client))});
  if (code == Code::kLeaseNotOwner) reply.arguments.push_back(at.file->record.file.holder);
  return reply;
}

absl::StatusOr<std::optional<StoredBlock>> BlockFromEnd(Transaction* tx, const FileRecord& file,
                                                        uint64_t back) {
  if (file.block_count == 0 && file.open_block_bytes) {
    return absl::DataLossError(absl::StrCat("file ", file.id, " has an open block, but no blocks"));
  }
  if (file.block_count < back) return std::nullopt;
  StoredBlock stored;
  JFS_ASSIGN_OR_RETURN(stored.block,
                       ReadBlock(tx->view(), file, file.block_count - back, &stored.row_hash));
  return stored;
}

bool SameBlock(const std::optional<Block>& given, const std::optional<StoredBlock>& stored) {
  if (!given || !stored) return !given && !stored;
  return given->id == stored->block.id && given->generation_stamp == stored->block.generation_stamp;
}

uint64_t StoredBytes(const FileRecord& file, const Block& last) {
  return std::min(last.object.bytes, file.truncated_block_bytes.value_or(last.object.bytes));
}

uint64_t KnownBytes(const FileRecord& file, const Block& last) {
  // Otherwise the cut is that of a truncation which is under way, in a cluster without a store.
  const bool appended = !file.writer.empty() || last.object.exists();
  return appended ? std::min(last.bytes, file.truncated_block_bytes.value_or(last.bytes))
                  : last.bytes;
}

bool IsStored(const FileRecord& file, const Block& last, uint64_t bytes) {
  // A data server may still have the block, although its writer has added nothing to the object.
  if (last.object.exists()) return bytes <= StoredBytes(file, last);
  return bytes == 0 || file.writer.empty();
}

void CommitLastBlock(Transaction* tx, FileRecord* file, const StoredBlock& last, uint64_t bytes) {
  file->open_block_bytes.reset();
  if (last.block.bytes == bytes) return;
  Block block = last.block;
  block.bytes = bytes;
  file->length += bytes - last.block.bytes;
  SetBlock(tx, file, file->block_count - 1, block, last.row_hash);
}

void AddOpenBlock(Transaction* tx, FileRecord* file, const Block& block) {
  ++file->block_count;
  file->length += block.bytes;
  file->open_block_bytes = block.bytes;
  tx->state().open_files.SetLastBlock(file->id, block.id);
  SetBlock(tx, file, file->block_count - 1, block, 0);
}

void Open(FileRecord* file, const std::string& client, const std::string& address) {
  file->open = true;
  file->holder = client;
  file->holder_address = address;
}

void UpdateLastBlock(Transaction* tx, FileRecord* file, StoredBlock* last) {
  const uint64_t index = file->block_count - 1;
  SetBlock(tx, file, index, last->block, last->row_hash);
  // The same command may write it again.
  last->row_hash =
      RowHash(BlockKey(file->id, static_cast<uint32_t>(index)), EncodeRecord(last->block));
}

bool IsOwnStamp(const State& state, uint64_t stamp) {
  const uint64_t first = (uint64_t{state.counters.lineage - 1u} << kLineageShift) + state.Branch();
  return stamp >= first && stamp <= state.LastGenerationStamp();
}

bool AwaitsAppender(const State& state, const FileRecord& file, const Block& last) {
  // A cluster that has loaded an earlier moment does not know what the appender has done since.
  return file.awaits_appender && IsOwnStamp(state, last.generation_stamp);
}

bool IsUnknownWriter(Transaction* tx, uint64_t stamp, const Block& block) {
  return tx->state().Bound() && !IsOwnStamp(tx->state(), block.generation_stamp) &&
         stamp > block.generation_stamp && !IsOwnStamp(tx->state(), stamp);
}

void RenewGenerationStamp(Transaction* tx, FileRecord* file, StoredBlock* last) {
  last->block.generation_stamp = tx->NewGenerationStamp();
  UpdateLastBlock(tx, file, last);
}

void CloseWithBytes(Transaction* tx, FileRecord* file, const StoredBlock& last, uint64_t bytes) {
  if (bytes == 0) {
    FileHistory history(tx, *file);
    DropLastBlock(tx, &history, file, last.block, last.row_hash);
  } else {
    CommitLastBlock(tx, file, last, bytes);
  }
  Close(file, tx->wall());
}

uint64_t BytesThatRemain(const FileRecord& file, const Block& last) {
  uint64_t bytes = last.bytes;
  if (file.truncated_block_bytes) bytes = std::min(bytes, *file.truncated_block_bytes);
  if (last.object.exists()) return std::min(bytes, last.object.bytes);
  // A data server was to write the block and has stored nothing.
  return file.writer.empty() ? bytes : 0;
}

void Close(FileRecord* file, WallMillis now) {
  file->open = false;
  file->holder.clear();
  file->holder_address.clear();
  file->open_block_bytes.reset();
  file->recovering = false;
  file->truncated_block_bytes.reset();
  file->SetWriter("");
  file->append_stamp = 0;
  file->mtime = now;
}

void AddCloseEvent(Transaction* tx, const FileAt& at, const FileRecord& closed) {
  tx->AddEvent(at.parent,
               {.kind = FileEvent::Kind::kClose, .path = at.path, .bytes = closed.length});
}

absl::StatusOr<bool> ReleaseFromWriter(Transaction* tx, const FileAt& at,
                                       const std::string& recovery_holder) {
  FileRecord file = at.file->record.file;
  CHECK(file.open);
  // Only the data server that writes the last block knows its length.
  const bool server_has_more =
      tx->state().volumes.empty() ? file.open_block_bytes.value_or(0) != 0 : !file.writer.empty();
  if (server_has_more) {
    file.recovering = true;
    if (!recovery_holder.empty()) file.holder = recovery_holder;
    UpdateFile(tx, at.parent, at.name, *at.file, file);
    return false;
  }
  if (file.open_block_bytes) {
    JFS_ASSIGN_OR_RETURN(std::optional<StoredBlock> last, BlockFromEnd(tx, file, 1));
    const uint64_t bytes = BytesThatRemain(file, last->block);
    if (bytes > 0 && last->block.object.exists()) RenewGenerationStamp(tx, &file, &*last);
    CloseWithBytes(tx, &file, *last, bytes);
  } else {
    Close(&file, tx->wall());
  }
  UpdateFile(tx, at.parent, at.name, *at.file, file);
  AddCloseEvent(tx, at, file);
  return true;
}

absl::StatusOr<std::optional<Reply>> TakeFromWriter(Transaction* tx, const Caller& caller,
                                                    const char* call_name,
                                                    const std::string& client, LeaseId expired,
                                                    FileAt* at) {
  const FileRecord file = at->file->record.file;
  if (!file.open) return std::nullopt;
  if (file.holder == client) {
    return Refuse(Code::kAlreadyLeaseHolder, {at->path, client, caller.address, call_name});
  }
  const State& state = tx->state();
  const OpenFiles::File* const open = state.open_files.Find(file.id);
  if (open == nullptr) return CorruptRow(EntryKey(at->parent->id, at->name));
  const bool same_lease =
      expired == open->record.lease || state.bugs.Has(PlantedBug::kN11VerdictTrusted);
  if (expired == 0 || !same_lease) {
    return Refuse(file.recovering ? Code::kRecoveryUnderWay : Code::kAlreadyBeingCreated,
                  {at->path, client, caller.address, file.holder, file.holder_address, call_name});
  }
  JFS_ASSIGN_OR_RETURN(const bool closed, ReleaseFromWriter(tx, *at, /*recovery_holder=*/""));
  JFS_ASSIGN_OR_RETURN(at->file, ReadEntry(tx->view(), at->parent->id, at->name));
  if (!closed) {
    return Refuse(Code::kRecoveryStarted, {at->path, client, caller.address, call_name});
  }
  return std::nullopt;
}

}  // namespace jfs::ns
