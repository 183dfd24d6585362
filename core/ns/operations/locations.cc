#include "core/ns/operations/locations.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "core/ns/api/path.h"
#include "core/ns/api/refusal.h"
#include "core/ns/operations/find_block.h"
#include "core/ns/operations/open_file.h"
#include "core/ns/operations/operations.h"
#include "core/ns/rows/rows.h"
#include "core/ns/tree/captures.h"
#include "core/ns/tree/reserved_path.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/xattr_rows.h"
#include "core/ns/tree/xattr_rules.h"
#include "core/ns/tree/zones.h"

// Queries about one file: where its blocks are, and whether it is being written.
namespace jfs::ns {
namespace {

// Finds a file that the caller wants to read. As in HDFS, a missing file is reported before rights
// are checked.
absl::StatusOr<std::optional<Reply>> FindForReading(const State& state, const kv::View& view,
                                                    const CallContext& call, const std::string& raw,
                                                    Resolved* found) {
  // Walk as a superuser, so that the first check refuses only what is not there. Not so for an
  // inode id: those refusals would name a path that the caller has not sent.
  const std::optional<Path> asked =
      raw.find(".inodes") != std::string::npos ? Path::Parse(raw) : std::nullopt;
  Caller walker = call.caller;
  if (!asked || !IsReserved(*asked)) walker.superuser = true;
  Resolved& at = *found;
  JFS_RETURN_IF_REFUSED(Walk(state, view, walker, call.root, raw, Purpose::kRead, "", &at));
  if (!at.is_file()) {
    return Refuse(at.exists() ? Code::kNotAFile : Code::kFileNotFound, {at.path.text()});
  }
  JFS_RETURN_IF_REFUSED(CheckTraverse(call.caller, at, /*creating=*/false));
  return CheckAccess(call.caller, at, Access::kRead);
}

// Gives the last block of a file that was open in a snapshot the object that has its bytes, if any.
absl::Status ResolveCapture(const kv::View& live, const FileRecord& file, Block* last,
                            BlockLocations* locations) {
  locations->captured = !IsStored(file, *last, last->bytes);
  if (!locations->captured) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(const std::optional<Capture> capture,
                       ReadCapture(live, last->id, locations->snapshot));
  if (!capture.has_value()) {
    // It was beyond the limit on captures, so readers get the stored bytes and then an error. An
    // object that goes on with truncated bytes cannot serve them.
    if (StoredBytes(file, *last) < last->object.bytes) last->object = {};
    return absl::OkStatus();
  }
  last->object = capture->stored() ? capture->block.object : Object();
  if (!capture->stored()) locations->unstored_at = capture->writers;
  locations->partly_stored = !capture->stored() && capture->stored_bytes > 0;
  return absl::OkStatus();
}

// Returns whether readers have to ask the servers of the pipeline, if there is one.
bool NeedsPipeline(const State& state, const Resolved& at, const BlockLocations& locations) {
  if (at.snapshot || !locations.last_block.has_value()) return false;
  // Masters that were rolled back enter safe mode. They may have forgotten that the appender came.
  return state.counters.safe_mode ||
         !AwaitsAppender(state, at.file->record.file, *locations.last_block);
}

}  // namespace

absl::StatusOr<BlockLocations> LocationsOf(const kv::View& view, const Resolved& at,
                                           const FileRecord& file, StoragePolicy policy,
                                           uint64_t offset, uint64_t length) {
  BlockLocations locations;
  locations.file_id = file.id;
  locations.atime = file.atime;
  locations.policy = policy;
  locations.replication = file.replication;
  locations.block_size = file.block_size;
  // In a snapshot, an open file is closed at the length that it had.
  locations.snapshot = at.snapshot_id();
  locations.under_construction = file.open && !at.snapshot;
  const bool grows = file.open_block_bytes.has_value() && !at.snapshot;
  const bool frozen = file.open_block_bytes.has_value() && at.snapshot;
  const uint64_t count =
      file.block_count - (frozen && *file.open_block_bytes == 0 && file.block_count > 0 ? 1 : 0);
  const uint64_t end = offset + std::min(length, UINT64_MAX - offset);
  if (offset == 0 && end > file.length) locations.blocks.reserve(file.block_count);
  uint64_t start = 0;  // where the block begins in the file
  for (uint64_t i = 0; i < count; ++i) {
    uint64_t unused_hash = 0;
    JFS_ASSIGN_OR_RETURN(Block block, ReadBlock(at.view(view), file, i, &unused_hash));
    if (frozen && i + 1 == file.block_count)
      JFS_RETURN_IF_ERROR(ResolveCapture(view, file, &block, &locations));
    // As in HDFS, these are the blocks from the one that contains the offset to the one that
    // contains the end. An empty last block is one of them if the range reaches beyond the blocks
    // before it.
    const bool first = locations.blocks.empty() && start + block.bytes > offset;
    const bool more = !locations.blocks.empty() && start < end;
    if (first || more) {
      if (first) locations.first_offset = start;
      locations.blocks.push_back(block);
    }
    start += block.bytes;
    if (i + 1 == count) {
      locations.last_block = block;
      if (!at.snapshot) locations.last_block->bytes = KnownBytes(file, block);
    }
  }
  locations.last_block_complete = locations.last_block.has_value() && !grows;
  locations.file_length = file.length - (grows ? *file.open_block_bytes : 0);
  return locations;
}

Reply WithWriter(Reply reply, const FileRecord& file) {
  if (file.writer.empty()) return reply;
  reply.server = file.writer;
  reply.file_id = file.id;
  return reply;
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetBlockLocations& query) {
  Resolved at;
  JFS_RETURN_IF_REFUSED(FindForReading(state, view, call, query.path, &at));
  const FileRecord& file = at.file->record.file;
  if (call.caller.superuser && !call.caller.unchecked && file.xattr_count != 0) {
    JFS_ASSIGN_OR_RETURN(const std::optional<XAttrRow> unreadable,
                         ReadXAttr(at.view(view), file.id, UnreadableBySuperuser()));
    if (unreadable) return Refuse(Code::kUnreadableBySuperuser, {call.caller.user});
  }
  JFS_ASSIGN_OR_RETURN(
      BlockLocations locations,
      LocationsOf(view, at, file, PolicyIn(at.parent(), file.policy), query.offset, query.length));
  if (state.IsMigrating(call.root) &&
      std::ranges::any_of(locations.blocks, [](const Block& one) { return !one.object.exists(); }))
    return Refuse(Code::kNotCopiedYet, {at.path.text(), state.migration.record().source});
  FileStatus crypto;
  JFS_RETURN_IF_REFUSED(OpenEncryption(state, view, at, &crypto));
  locations.encryption = std::move(crypto.encryption);
  for (Block& block : locations.blocks) JFS_RETURN_IF_ERROR(NoteLoss(state, view, &block));
  if (!NeedsPipeline(state, at, locations)) return Answer(std::move(locations));
  return WithWriter(Answer(std::move(locations)), file);
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const IsFileClosed& query) {
  Resolved at;
  JFS_RETURN_IF_REFUSED(
      Walk(state, view, call.caller, call.root, query.path, Purpose::kRead, "", &at));
  // HDFS names the path as it was sent.
  if (!at.is_file()) {
    return Refuse(at.exists() ? Code::kNotAFile : Code::kFileNotFound, {query.path});
  }
  return Answer(Truth{!at.file->record.file.open || at.snapshot});
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetLocatedFileInfo& query) {
  absl::StatusOr<Reply> info = Answer(state, view, call, GetFileInfo{query.path});
  if (!info.ok() || info->code != Code::kOk) return info;
  const auto* const status = std::get_if<FileStatus>(&info->value);
  if (status == nullptr) return info;
  LocatedStatus located;
  located.status = *status;
  if (status->type != FileType::kFile) return Answer(std::move(located));
  Resolved at;
  JFS_RETURN_IF_REFUSED(
      Walk(state, view, call.caller, call.root, query.path, Purpose::kRead, "", &at));
  CHECK(at.is_file());  // GetFileInfo has just found it
  JFS_ASSIGN_OR_RETURN(located.locations,
                       LocationsOf(view, at, at.file->record.file, status->policy, 0, UINT64_MAX));
  located.locations->encryption = status->encryption;
  if (!NeedsPipeline(state, at, *located.locations)) return Answer(std::move(located));
  return WithWriter(Answer(std::move(located)), at.file->record.file);
}

}  // namespace jfs::ns
