#include "core/ns/operations/locations.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "core/ns/operations/find_block.h"
#include "core/ns/operations/open_file.h"
#include "core/ns/operations/operations.h"
#include "core/ns/path.h"
#include "core/ns/refusal.h"
#include "core/ns/reserved_path.h"
#include "core/ns/resolve.h"
#include "core/ns/rows.h"
#include "core/ns/xattr_rows.h"
#include "core/ns/xattr_rules.h"

// Queries about one file: where its blocks are, and whether it is being written.
namespace jfs::ns {
namespace {

// Finds a file that the caller wants to read. As in HDFS, a missing file is reported before rights
// are checked.
absl::StatusOr<std::optional<Reply>> FindForReading(const State& state, const kv::View& view,
                                                    const CallContext& call, const std::string& raw,
                                                    FileRecord* file, StoragePolicy* policy) {
  // Walk as a superuser, so that the first check refuses only what is not there. Not so for an
  // inode id: those refusals would name a path that the caller has not sent.
  const std::optional<Path> asked =
      raw.find(".inodes") != std::string::npos ? Path::Parse(raw) : std::nullopt;
  Caller walker = call.caller;
  if (!asked || !IsByInodeId(*asked)) walker.superuser = true;
  Resolved at;
  JFS_RETURN_IF_REFUSED(Walk(state, view, walker, call.root, raw, Purpose::kRead, "", &at));
  if (!at.is_file()) {
    return Refuse(at.exists() ? Code::kNotAFile : Code::kFileNotFound, {at.path.text()});
  }
  JFS_RETURN_IF_REFUSED(CheckTraverse(call.caller, at, /*creating=*/false));
  JFS_RETURN_IF_REFUSED(CheckAccess(call.caller, at, Access::kRead));
  *file = std::move(at.file->record.file);
  *policy = PolicyIn(at.parent(), file->policy);
  return std::nullopt;
}

}  // namespace

absl::StatusOr<BlockLocations> LocationsOf(const kv::View& view, const FileRecord& file,
                                           StoragePolicy policy, uint64_t offset, uint64_t length) {
  BlockLocations locations;
  locations.file_id = file.id;
  locations.atime = file.atime;
  locations.policy = policy;
  locations.replication = file.replication;
  locations.block_size = file.block_size;
  locations.under_construction = file.open;
  const uint64_t end = offset + std::min(length, UINT64_MAX - offset);
  if (offset == 0 && end > file.length) locations.blocks.reserve(file.block_count);
  uint64_t start = 0;  // where the block begins in the file
  for (uint64_t i = 0; i < file.block_count; ++i) {
    uint64_t unused_hash = 0;
    JFS_ASSIGN_OR_RETURN(const Block block, ReadBlock(view, file, i, &unused_hash));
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
    if (i + 1 == file.block_count) {
      locations.last_block = block;
      locations.last_block->bytes = KnownBytes(file, block);
    }
  }
  locations.last_block_complete = locations.last_block.has_value() && !file.open_block_bytes;
  locations.file_length = file.length - file.open_block_bytes.value_or(0);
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
  FileRecord file;
  StoragePolicy policy = StoragePolicy::kNone;
  JFS_RETURN_IF_REFUSED(FindForReading(state, view, call, query.path, &file, &policy));
  if (call.caller.superuser && !call.caller.unchecked && file.xattr_count != 0) {
    JFS_ASSIGN_OR_RETURN(const std::optional<XAttrRow> unreadable,
                         ReadXAttr(view, file.id, UnreadableBySuperuser()));
    if (unreadable) return Refuse(Code::kUnreadableBySuperuser, {call.caller.user});
  }
  JFS_ASSIGN_OR_RETURN(BlockLocations locations,
                       LocationsOf(view, file, policy, query.offset, query.length));
  for (Block& block : locations.blocks) JFS_RETURN_IF_ERROR(NoteLoss(state, view, &block));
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
  return Answer(Truth{!at.file->record.file.open});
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
  JFS_ASSIGN_OR_RETURN(const std::optional<Resolved> at,
                       Locate(state, view, call.root, query.path));
  CHECK(at && at->is_file());  // GetFileInfo has just found it
  const FileRecord& file = at->file->record.file;
  JFS_ASSIGN_OR_RETURN(located.locations, LocationsOf(view, file, status->policy, 0, UINT64_MAX));
  return WithWriter(Answer(std::move(located)), file);
}

}  // namespace jfs::ns
