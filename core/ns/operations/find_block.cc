#include "core/ns/operations/find_block.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/base/status_macros.h"
#include "core/ns/api/refusal.h"
#include "core/ns/operations/open_file.h"
#include "core/ns/operations/operations.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"
#include "core/ns/tables/inode_locator.h"
#include "core/ns/tables/snapshot_view.h"
#include "core/ns/tree/captures.h"
#include "core/ns/tree/reserved_path.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/retired_objects.h"

namespace jfs::ns {
namespace {

absl::StatusOr<std::optional<BlockAt>> SearchBlockRows(const kv::View& view, InodeId file,
                                                       BlockId id) {
  const std::string lower = BlocksOf(file);
  const auto at = view.Scan(lower, EndOf(lower));
  for (; at->Valid(); at->Next()) {
    uint32_t index = 0;
    Block block;
    if (!ParseBlockKey(at->key(), &file, &index) || !DecodeRecord(at->value(), &block)) {
      return CorruptRow(at->key());
    }
    if (block.id == id) return BlockAt{index, block};
  }
  JFS_RETURN_IF_ERROR(at->status());
  return std::nullopt;
}

absl::StatusOr<Block> BlockAtIndex(const kv::View& view, const FileRecord& file, uint64_t index) {
  uint64_t unused_hash = 0;
  return ReadBlock(view, file, index, &unused_hash);
}

// `at` is the block with this id, if the file has it.
absl::StatusOr<BlockState> DescribeBlock(const State& state, const kv::View& view,
                                         const FileById& file, BlockId id,
                                         const std::optional<BlockAt>& at) {
  const FileRecord& record = file.record;
  BlockState found{.file_id = record.id, .ns = file.ns};
  if (at) {
    found.block = at->block;
    found.open = record.open_block_bytes && at->index + 1 == record.block_count;
  }
  if (found.open) {
    found.block.bytes = KnownBytes(record, found.block);
    found.recovering = record.recovering;
    found.writers = record.writer;
    found.awaits_appender = AwaitsAppender(state, record, found.block);
  }
  if (state.faults.incomplete() == 0) return found;
  JFS_ASSIGN_OR_RETURN(const std::vector<FaultRow> faults, state.faults.Find(view, id));
  for (const FaultRow& row : faults) {
    if (row.record.fault != BlockFault::kIncomplete) continue;
    found.forced_stamp = row.stamp;
    found.forced_bytes = row.record.bytes;
  }
  return found;
}

// Adds the fault of an extent that only snapshots have, with its path in the newest one of a root.
absl::Status ListKeptFault(const State& state, const kv::View& view, const FaultRow& row,
                           const KeptExtent& extent, const SnapshotRange& snapshot_set,
                           BlockFaults* faults) {
  JFS_ASSIGN_OR_RETURN(const Directory* const root, state.tree.Find(view, snapshot_set.root));
  const SnapshotView past(&view, snapshot_set.root, snapshot_set.last);
  InodeLocator locator(&past, snapshot_set.root);
  JFS_ASSIGN_OR_RETURN(const InodeLocator::Inode* const file,
                       locator.Find(extent.file_id, FileType::kFile));
  Path path = Path::Parse(state.tree.PathOf(root))->Child(kSnapshotName);
  if (file != nullptr)
    path =
        path.Child(state.snapshots.Find(snapshot_set.last)->record.status.name).Child(file->Path());
  faults->blocks.push_back({state.tree.NamespaceOf(root),
                            extent.file_id,
                            path.text(),
                            {row.block, 0, extent.object.bytes, extent.object},
                            row.record.fault,
                            row.stamp});
  return absl::OkStatus();
}

// Adds the fault, unless its file is deleted and in no snapshot.
absl::Status ListFault(const State& state, const kv::View& view, const FaultRow& row,
                       BlockFaults* faults) {
  SnapshotSet snapshot_set;
  JFS_ASSIGN_OR_RETURN(const auto kept,
                       ReadKeptExtent(state, view, row.block, row.stamp, &snapshot_set));
  if (kept.has_value()) {
    snapshot_set = state.snapshots.Span(snapshot_set);
    return snapshot_set.empty()
               ? absl::OkStatus()
               : ListKeptFault(state, view, row, *kept, snapshot_set.front(), faults);
  }
  JFS_ASSIGN_OR_RETURN(const FileById file, FindFileById(state, view, row.record.file_id));
  if (file.ns == 0) return absl::OkStatus();
  Block block;
  if (row.record.index < file.record.block_count) {
    JFS_ASSIGN_OR_RETURN(block, BlockAtIndex(view, file.record, row.record.index));
  }
  if (block.id != row.block) block = Block{.id = row.block};
  const std::string directory = file.parent->root_of != 0 ? "" : state.tree.PathOf(file.parent);
  faults->blocks.push_back(
      {file.ns, file.record.id, directory + "/" + file.name, block, row.record.fault, row.stamp});
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<FileById> FindFileById(const State& state, const kv::View& view, InodeId id) {
  FileById file;
  file.record.id = id;
  JFS_ASSIGN_OR_RETURN(std::optional<FilePlaceRecord> place, ReadFilePlace(view, id));
  if (!place) return file;
  JFS_ASSIGN_OR_RETURN(std::optional<EntryRow> row, ReadEntry(view, place->directory, place->name));
  if (!row || row->record.file.id != id) return CorruptRow(EntryKey(place->directory, place->name));
  JFS_ASSIGN_OR_RETURN(file.parent, state.tree.Find(view, place->directory));
  file.ns = state.tree.NamespaceOf(file.parent);
  file.name = std::move(place->name);
  file.record = std::move(row->record.file);
  return file;
}

absl::StatusOr<std::optional<BlockAt>> FindBlockOf(const kv::View& view, const FileRecord& file,
                                                   BlockId id) {
  for (uint64_t i = 0; i < file.inline_blocks.size(); ++i) {
    if (file.inline_blocks[i].id == id) return BlockAt{i, file.inline_blocks[i]};
  }
  if (file.block_count > kInlineBlocks) {
    // Most calls are about the last block.
    JFS_ASSIGN_OR_RETURN(const Block last, BlockAtIndex(view, file, file.block_count - 1));
    if (last.id == id) return BlockAt{file.block_count - 1, last};
  }
  return SearchBlockRows(view, file.id, id);
}

absl::Status NoteLoss(const State& state, const kv::View& view, Block* block) {
  if (!block->object.exists()) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(const std::vector<FaultRow> rows, state.faults.FindLosses(view, block->id));
  block->object.lost = std::ranges::any_of(
      rows, [block](const FaultRow& row) { return block->object.HasExtent(row.stamp); });
  return absl::OkStatus();
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const FindBlock& query) {
  if (!call.caller.superuser) {
    return Refuse(Code::kSuperuserRequired, {call.caller.user, "findBlock"});
  }
  const InodeId id = query.file_id != 0 ? query.file_id : state.open_files.FindByBlock(query.block);
  JFS_ASSIGN_OR_RETURN(const FileById file, FindFileById(state, view, id));
  std::optional<BlockAt> at;
  if (file.ns != 0) {
    JFS_ASSIGN_OR_RETURN(at, FindBlockOf(view, file.record, query.block));
  }
  JFS_ASSIGN_OR_RETURN(BlockState found, DescribeBlock(state, view, file, query.block, at));
  JFS_RETURN_IF_ERROR(NoteLoss(state, view, &found.block));
  if (at) found.policy = PolicyIn(file.parent, file.record.policy);
  found.pending_from = state.pending_objects.FindPendingFrom(query.block, found.block.object);
  JFS_ASSIGN_OR_RETURN(const std::vector<Capture> captures,
                       ReadCaptures(state, view, query.block, /*stored=*/false));
  for (const Capture& capture : captures) {
    if (found.captured_bytes == 0 || capture.block.bytes < found.captured_bytes)
      found.captured_bytes = capture.block.bytes;
  }
  return Answer(std::move(found));
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const FindExtent& query) {
  JFS_ASSIGN_OR_RETURN(Reply live,
                       Answer(state, view, call, FindBlock{query.file_id, query.block}));
  if (live.code != Code::kOk) return live;
  JFS_ASSIGN_OR_RETURN(auto kept, ReadKeptExtent(state, view, query.block, query.stamp));
  if (query.stamp == 0 && std::get<BlockState>(live.value).block.id == 0) {
    const auto at =
        view.Scan(KeptExtentKey(query.block, 0), KeptExtentKey(query.block, UINT64_MAX));
    if (KeptRow row; at->Valid() && !DecodeKept(at->value(), &row, &kept.emplace()))
      return CorruptRow(at->key());
    JFS_RETURN_IF_ERROR(at->status());
  }
  if (!kept.has_value()) return live;
  return Answer(BlockState{.file_id = kept->file_id,
                           .block = {query.block, 0, kept->object.bytes, kept->object}});
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListNextFiles& query) {
  if (!call.caller.superuser)
    return Refuse(Code::kSuperuserRequired, {call.caller.user, "listNextFiles"});
  JFS_ASSIGN_OR_RETURN(const FileById file, FindFileById(state, view, query.file_id));
  NextFiles next;
  if (file.ns == 0 || file.record.block_count != 1) return Answer(std::move(next));
  const InodeId directory = file.parent->id;
  const StoragePolicy policy = PolicyIn(file.parent);
  const auto at = view.Scan(EntryKey(directory, file.name) + '\0', EndOf(EntriesOf(directory)));
  for (; at->Valid() && next.entries < query.limit; at->Next(), ++next.entries) {
    EntryRecord entry;
    if (!DecodeRecord(at->value(), &entry)) return CorruptRow(at->key());
    const FileRecord& one = entry.file;
    if (entry.type != FileType::kFile || one.open || one.block_count != 1) continue;
    if (!one.inline_blocks.front().object.exists()) continue;
    next.blocks.push_back({.file_id = one.id,
                           .ns = file.ns,
                           .block = one.inline_blocks.front(),
                           .policy = one.policy != StoragePolicy::kNone ? one.policy : policy});
  }
  JFS_RETURN_IF_ERROR(at->status());
  return Answer(std::move(next));
}

absl::StatusOr<Reply> Answer(const State&, const kv::View& view, const CallContext& call,
                             const ReadPendingObject& query) {
  if (!call.caller.superuser)
    return Refuse(Code::kSuperuserRequired, {call.caller.user, "readPendingObject"});
  JFS_ASSIGN_OR_RETURN(
      auto row, ReadRecord<PendingObject>(view, PendingKey(Prefix::kPendingObject, query.id)));
  return Answer(row.has_value() ? std::move(row->record) : PendingObject());
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const FindCapture& query) {
  if (!call.caller.superuser)
    return Refuse(Code::kSuperuserRequired, {call.caller.user, "findCapture"});
  if (query.snapshot == 0) {
    JFS_ASSIGN_OR_RETURN(auto newest, ReadCaptures(state, view, query.block, /*stored=*/true, 1));
    return Answer(Captures{std::move(newest)});
  }
  JFS_ASSIGN_OR_RETURN(std::optional<Capture> capture,
                       ReadCapture(view, query.block, query.snapshot));
  if (!capture.has_value() || state.snapshots.Find(query.snapshot) == nullptr)
    return Answer(Captures{});
  return Answer(Captures{{*std::move(capture)}});
}

absl::StatusOr<Reply> Answer(const State&, const kv::View& view, const CallContext& call,
                             const ListCaptures& query) {
  if (!call.caller.superuser)
    return Refuse(Code::kSuperuserRequired, {call.caller.user, "listCaptures"});
  const std::string all = PrefixOf(Prefix::kCapture);
  Captures page;
  const auto at = view.Scan(std::clamp(query.from, all, EndOf(all)), EndOf(all));
  for (KeptRow row; at->Valid() && page.captures.size() < std::max(query.limit, 1u); at->Next()) {
    if (!DecodeKept(at->value(), &row, &page.captures.emplace_back())) return CorruptRow(at->key());
  }
  JFS_RETURN_IF_ERROR(at->status());
  if (at->Valid()) page.next = at->key();
  return Answer(std::move(page));
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListBlockRecoveries& query) {
  if (!call.caller.superuser) {
    return Refuse(Code::kSuperuserRequired, {call.caller.user, "listBlockRecoveries"});
  }
  BlockRecoveries recoveries;
  const auto& files = state.open_files.recovering();
  auto id = files.upper_bound(query.after);
  for (uint32_t left = std::max(query.limit, 1u); left > 0 && id != files.end(); --left, ++id) {
    recoveries.next = *id;
    JFS_ASSIGN_OR_RETURN(const FileById file, FindFileById(state, view, *id));
    // A deleted file keeps its lease until FinishDeletes removes it.
    if (file.ns == 0 || file.record.block_count == 0) continue;
    const uint64_t index = file.record.block_count - 1;
    JFS_ASSIGN_OR_RETURN(const Block last, BlockAtIndex(view, file.record, index));
    JFS_ASSIGN_OR_RETURN(BlockState found,
                         DescribeBlock(state, view, file, last.id, BlockAt{index, last}));
    recoveries.blocks.push_back(std::move(found));
  }
  if (id == files.end()) recoveries.next = 0;
  return Answer(std::move(recoveries));
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListBlockFaults& query) {
  if (!call.caller.superuser) {
    return Refuse(Code::kSuperuserRequired, {call.caller.user, "listBlockFaults"});
  }
  BlockFaults faults;
  BlockId last = query.after;
  uint32_t left = std::max(query.limit, 1u);
  const auto at = view.Scan(FaultKey(last, UINT64_MAX), EndOf(PrefixOf(Prefix::kFault)));
  for (; at->Valid(); at->Next()) {
    const std::optional<FaultRow> row = DecodeFaultRow(at->key(), at->value());
    if (!row) return CorruptRow(at->key());
    if (row->block != last && left-- == 0) {
      faults.next = last;
      break;
    }
    last = row->block;
    JFS_RETURN_IF_ERROR(ListFault(state, view, *row, &faults));
  }
  JFS_RETURN_IF_ERROR(at->status());
  return Answer(std::move(faults));
}

}  // namespace jfs::ns
