#include "core/ns/tree_changes.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "core/ns/acl.h"
#include "core/ns/keys.h"
#include "core/ns/quota.h"
#include "core/ns/refusal.h"

namespace jfs::ns {
namespace {

std::string DirectoryEntry(InodeId id) {
  EntryRecord record;
  record.type = FileType::kDirectory;
  record.directory = id;
  return EncodeRecord(record);
}

std::string FileEntry(const FileRecord& file) {
  EntryRecord record;
  record.file = file;
  return EncodeRecord(record);
}

void RemoveDirectoryEntry(Transaction* tx, InodeId parent, std::string_view name, InodeId id) {
  const std::string key = EntryKey(parent, name);
  tx->rows().Remove(key, RowHash(key, DirectoryEntry(id)));
}

uint64_t Space(const FileRecord& file) { return file.charged_bytes() * file.replication; }

void PutPendingDelete(Transaction* tx, InodeId id, const PendingDeleteRecord& record) {
  tx->Fail(tx->state().pending_deletes.Put(tx->view(), id, record, &tx->rows()));
}

absl::Status RemovePendingDelete(Transaction* tx, InodeId id) {
  return tx->state().pending_deletes.Remove(tx->view(), id, &tx->rows());
}

std::string PlaceOf(InodeId directory, std::string_view name) {
  return EncodeRecord(FilePlaceRecord{directory, std::string(name)});
}

// Removes the row that leads from the file's id to its entry.
void RemovePlace(Transaction* tx, InodeId file, InodeId directory, std::string_view name) {
  const std::string key = FilePlaceKey(file);
  tx->rows().Remove(key, RowHash(key, PlaceOf(directory, name)));
}

void PutLease(Transaction* tx, const Directory* parent, std::string_view name,
              const FileRecord& file) {
  const LeaseId lease = tx->LeaseFor(file.holder);
  tx->state().open_files.Put(file.id, {parent->id, std::string(name), file.holder, lease},
                             &tx->rows());
}

// Ends the lease of a removed file, and marks its other rows for removal.
void ReleaseFile(Transaction* tx, const FileRecord& file, Blocks blocks = Blocks::kRemoved) {
  if (file.open) tx->state().open_files.Remove(file.id, &tx->rows());
  if (blocks == Blocks::kRemoved || tx->state().bugs.Has(PlantedBug::kD22ConcatBuriesBlocks)) {
    for (const Block& block : file.inline_blocks) BuryObject(tx, block);
  }
  const bool block_rows = blocks == Blocks::kRemoved && file.block_count > kInlineBlocks;
  if (block_rows || file.xattr_count > 0) PutPendingDelete(tx, file.id, {});
}

// Removes at most *left rows whose keys start with `prefix`, and subtracts their number from *left.
// If *left is 0 then, there may be more rows.
absl::Status RemoveRows(Transaction* tx, const std::string& prefix, uint64_t* left) {
  JFS_ASSIGN_OR_RETURN(const auto rows, CopyRows(tx->view(), prefix, EndOf(prefix), *left));
  for (const CopiedRow& row : rows) tx->rows().Remove(row.key, RowHash(row.key, row.value));
  *left -= rows.size();
  return absl::OkStatus();
}

// Removes at most *left rows of a removed file's blocks, like RemoveRows.
absl::Status RemoveBlockRows(Transaction* tx, InodeId file, uint64_t* left) {
  const std::string prefix = BlocksOf(file);
  JFS_ASSIGN_OR_RETURN(const auto rows, CopyRows(tx->view(), prefix, EndOf(prefix), *left));
  for (const CopiedRow& row : rows) {
    Block block;
    if (!DecodeRecord(row.value, &block)) return CorruptRow(row.key);
    BuryObject(tx, block);
    tx->rows().Remove(row.key, RowHash(row.key, row.value));
  }
  *left -= rows.size();
  return absl::OkStatus();
}

absl::Status RemoveUnlinkedFile(Transaction* tx, InodeId id, uint64_t* left) {
  JFS_RETURN_IF_ERROR(RemoveBlockRows(tx, id, left));
  if (*left > 0) JFS_RETURN_IF_ERROR(RemoveRows(tx, XAttrsOf(id), left));
  if (*left == 0) return absl::OkStatus();
  --*left;
  return RemovePendingDelete(tx, id);
}

absl::Status RemoveUnlinkedDirectory(Transaction* tx, InodeId id, PendingDeleteRecord progress,
                                     uint64_t* left) {
  JFS_ASSIGN_OR_RETURN(Directory* const directory, tx->tree().Find(tx->view(), id));
  CHECK(directory != nullptr) << "unlinked directory " << id << " is not known";
  const std::string entries = EntriesOf(id);
  // Starts after the rows that earlier steps removed. Otherwise the store would have to skip all
  // its deleted rows again.
  std::string lower = EntryKey(id, progress.cursor);
  if (!progress.cursor.empty()) lower.push_back('\0');
  JFS_ASSIGN_OR_RETURN(const auto rows, CopyRows(tx->view(), lower, EndOf(entries), *left));
  for (const CopiedRow& row : rows) {
    EntryRecord entry;
    InodeId parent = 0;
    std::string_view name;
    if (!ParseEntryKey(row.key, &parent, &name) || !DecodeRecord(row.value, &entry)) {
      return CorruptRow(row.key);
    }
    tx->rows().Remove(row.key, RowHash(row.key, row.value));
    progress.cursor = std::string(name);
    if (entry.type == FileType::kFile) {
      RemovePlace(tx, entry.file.id, id, name);
      ReleaseFile(tx, entry.file);
      continue;
    }
    JFS_ASSIGN_OR_RETURN(Directory* const child,
                         FindSubdirectory(tx->tree(), tx->view(), *directory, entry.directory));
    tx->tree().Unlink(child, tx->batch());
    PutPendingDelete(tx, child->id, {.directory = true});
  }
  *left -= rows.size();
  if (*left > 0 && directory->features().xattr_count > 0) {
    JFS_RETURN_IF_ERROR(RemoveRows(tx, XAttrsOf(id), left));
  }
  if (*left == 0) {
    PutPendingDelete(tx, id, progress);
    return absl::OkStatus();
  }
  tx->RemoveDirectory(directory);
  --*left;
  return RemovePendingDelete(tx, id);
}

}  // namespace

std::optional<Reply> MakeDirectories(Transaction* tx, Resolved* at, size_t depth, uint16_t mode,
                                     uint16_t last_mode, std::optional<uint16_t> unmasked,
                                     const std::string& owner) {
  for (size_t i = at->directories.size() - 1; i < depth; ++i) {
    Directory* const parent = at->directories.back();
    const std::string_view name = at->path.name(i);
    JFS_RETURN_IF_REFUSED(CheckNewName(tx->limits(), at->path, i, parent));
    JFS_RETURN_IF_REFUSED(CheckQuota(tx->state(), parent, {.names = 1}));
    const InodeId id = tx->NewInodeId();
    DirectoryRecord record;
    KeptAcl acl =
        InheritedAcl(parent->features().acl, i + 1 == at->path.depth() ? last_mode : mode, unmasked,
                     /*directory=*/true);
    record.mode = acl.mode;
    record.features.acl = std::move(acl.entries);
    record.owner = owner;
    record.group = parent->group;
    record.mtime = tx->wall();
    Directory* const made = tx->AddDirectory(id, record);
    tx->tree().Link(made, parent, name, tx->batch());
    ++parent->counts.directories;
    tx->TouchEntries(parent);
    tx->rows().Insert(EntryKey(parent->id, name), DirectoryEntry(id));
    at->directories.push_back(made);
    tx->MarkChanged();
  }
  return std::nullopt;
}

void AddFile(Transaction* tx, Directory* parent, std::string_view name, const FileRecord& file) {
  tx->rows().Insert(EntryKey(parent->id, name), FileEntry(file));
  tx->rows().Insert(FilePlaceKey(file.id), PlaceOf(parent->id, name));
  tx->tree().AddFiles(parent, 1, file.length, Space(file));
  tx->TouchEntries(parent);
  if (file.open) {
    PutLease(tx, parent, name, file);
  }
  tx->MarkChanged();
}

void UpdateFile(Transaction* tx, Directory* parent, std::string_view name, const EntryRow& old,
                const FileRecord& file) {
  if (old.record.file == file) return;
  tx->rows().Replace(EntryKey(parent->id, name), old.hash, FileEntry(file));
  const uint64_t bytes = file.length - old.record.file.length;
  const bool closing = old.record.file.open && !file.open;
  uint64_t space = Space(file) - Space(old.record.file);
  if (closing && tx->state().bugs.Has(PlantedBug::kN07RestNotGivenBack)) space = 0;
  if (bytes != 0 || space != 0) {
    tx->tree().AddFiles(parent, 0, bytes, space);
    tx->Touch(parent);
  }
  if (closing) {
    tx->state().open_files.Remove(file.id, &tx->rows());
  } else if (file.open && (!old.record.file.open || file.holder != old.record.file.holder)) {
    PutLease(tx, parent, name, file);
  }
  if (file.open) tx->state().open_files.SetRecovering(file.id, file.recovering);
  tx->MarkChanged();
}

void RemoveFile(Transaction* tx, Directory* parent, std::string_view name, const EntryRow& old,
                Counted counted, Blocks blocks) {
  const FileRecord& file = old.record.file;
  tx->rows().Remove(EntryKey(parent->id, name), old.hash);
  RemovePlace(tx, file.id, parent->id, name);
  if (counted == Counted::kYes) {
    tx->tree().AddFiles(parent, uint64_t{0} - 1, uint64_t{0} - file.length,
                        uint64_t{0} - Space(file));
  }
  tx->TouchEntries(parent);
  ReleaseFile(tx, file, blocks);
  tx->MarkChanged();
}

void RemoveDirectory(Transaction* tx, Directory* directory, Counted counted) {
  Directory* const parent = directory->parent;
  CHECK(parent != nullptr);
  RemoveDirectoryEntry(tx, parent->id, directory->name, directory->id);
  tx->tree().Unlink(directory, tx->batch());
  if (counted == Counted::kYes) --parent->counts.directories;
  tx->TouchEntries(parent);
  if (directory->empty() && directory->features().xattr_count == 0) {
    tx->RemoveDirectory(directory);
  } else {
    PutPendingDelete(tx, directory->id, {.directory = true});
  }
  tx->MarkChanged();
}

void MoveFile(Transaction* tx, Directory* from, std::string_view from_name, const EntryRow& old,
              Directory* to, std::string_view to_name) {
  const FileRecord& file = old.record.file;
  tx->rows().Remove(EntryKey(from->id, from_name), old.hash);
  tx->rows().Insert(EntryKey(to->id, to_name), FileEntry(file));
  const std::string place = FilePlaceKey(file.id);
  tx->rows().Replace(place, RowHash(place, PlaceOf(from->id, from_name)), PlaceOf(to->id, to_name));
  if (from != to) {
    tx->tree().AddFiles(from, uint64_t{0} - 1, uint64_t{0} - file.length,
                        uint64_t{0} - Space(file));
    tx->tree().AddFiles(to, 1, file.length, Space(file));
  }
  if (file.open) PutLease(tx, to, to_name, file);
  tx->TouchEntries(from);
  tx->TouchEntries(to);
  tx->MarkChanged();
}

void MoveDirectory(Transaction* tx, Directory* directory, Directory* to, std::string_view to_name) {
  Directory* const from = directory->parent;
  RemoveDirectoryEntry(tx, from->id, directory->name, directory->id);
  tx->tree().Unlink(directory, tx->batch());
  tx->tree().Link(directory, to, to_name, tx->batch());
  --from->counts.directories;
  ++to->counts.directories;
  tx->rows().Insert(EntryKey(to->id, to_name), DirectoryEntry(directory->id));
  tx->NoteChange(directory, /*moved=*/true);
  tx->Touch(directory);
  tx->TouchEntries(from);
  tx->TouchEntries(to);
  tx->MarkChanged();
}

void SetBlock(Transaction* tx, FileRecord* file, uint64_t index, const Block& block,
              uint64_t old_hash) {
  CHECK_LT(index, file->block_count);
  if (index >= kInlineBlocks) {
    tx->rows().Replace(BlockKey(file->id, static_cast<uint32_t>(index)), old_hash,
                       EncodeRecord(block));
    // The file's own row may stay the same, so that UpdateFile would not mark a change.
    tx->MarkChanged();
    return;
  }
  if (index == file->inline_blocks.size()) {
    file->inline_blocks.push_back(block);
  } else {
    file->inline_blocks[index] = block;
  }
}

void BuryObject(Transaction* tx, const Block& block, const Object& successor) {
  const CountersRecord& counters = tx->state().counters;
  // The mutation gets its position when it is complete.
  const Position died = Position::Of(counters.lineage, counters.sequence + 1);
  for (const Extent& extent : block.object.extents()) {
    if (successor.HasExtent(extent.stamp)) continue;
    const DeadObjectRecord record{block.object.volume, extent.bytes(), counters.log_time_millis};
    tx->rows().Insert(DeadObjectKey({died.packed, block.id, extent.stamp}), EncodeRecord(record));
  }
  if (!block.object.exists()) return;
  FaultTable& faults = tx->state().faults;
  const absl::StatusOr<std::vector<FaultRow>> found = faults.FindLosses(tx->view(), block.id);
  if (!found.ok()) return tx->Fail(found.status());
  for (const FaultRow& row : *found) {
    if (block.object.HasExtent(row.stamp) && !successor.HasExtent(row.stamp)) {
      faults.Remove(row, &tx->rows());
    }
  }
}

void DropLastBlock(Transaction* tx, FileRecord* file, const Block& last, uint64_t row_hash) {
  CHECK(file->block_count > 0);
  --file->block_count;
  file->length -= last.bytes;
  if (!tx->state().bugs.Has(PlantedBug::kD11DeathNotNoted)) BuryObject(tx, last);
  if (file->block_count >= kInlineBlocks) {
    tx->rows().Remove(BlockKey(file->id, static_cast<uint32_t>(file->block_count)), row_hash);
  } else {
    file->inline_blocks.pop_back();
  }
}

absl::Status RemoveUnlinked(Transaction* tx, uint64_t max_rows) {
  uint64_t left = max_rows;
  while (left > 0 && !tx->state().pending_deletes.empty()) {
    const auto [id, pending] = tx->state().pending_deletes.front();
    JFS_RETURN_IF_ERROR(pending.record.directory
                            ? RemoveUnlinkedDirectory(tx, id, pending.record, &left)
                            : RemoveUnlinkedFile(tx, id, &left));
  }
  return absl::OkStatus();
}

}  // namespace jfs::ns
