#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/status_macros.h"
#include "core/ns/keys.h"
#include "core/ns/operations/open_file.h"
#include "core/ns/operations/operations.h"
#include "core/ns/refusal.h"
#include "core/ns/resolve.h"
#include "core/ns/rows.h"
#include "core/ns/server_list.h"
#include "core/ns/tree_changes.h"

// Calls of data servers: where contents are stored, which blocks are stored, and which objects may
// be deleted.
namespace jfs::ns {
namespace {

constexpr size_t kVolumeIdBytes = 16;
constexpr size_t kMaxUriBytes = 4096;
constexpr uint32_t kMaxStamps = 1 << 20;

// Finds an open file and its last block, which must be `block` and must be being written.
absl::StatusOr<std::optional<Reply>> FindLastBlock(Transaction* tx, InodeId file, BlockId block,
                                                   bool recovering, FileAt* at, StoredBlock* last) {
  const Reply refusal = Refuse(Code::kBlockNotWritten, {absl::StrCat(block), absl::StrCat(file)});
  JFS_ASSIGN_OR_RETURN(std::optional<FileAt> found, FindOpenFile(tx, file));
  if (!found) return refusal;
  const FileRecord& record = found->file->record.file;
  if (!record.open_block_bytes || record.recovering != recovering) return refusal;
  JFS_ASSIGN_OR_RETURN(const std::optional<StoredBlock> end, BlockFromEnd(tx, record, 1));
  if (end->block.id != block) return refusal;
  *at = *std::move(found);
  *last = *end;
  return std::nullopt;
}

// Refuses an object that cannot be: its volume is not known, or its stamp was never handed out.
std::optional<Reply> CheckObject(Transaction* tx, const Object& object) {
  if (object == Object{}) return std::nullopt;
  if (tx->state().volumes.count(object.volume) == 0) {
    return Refuse(Code::kUnfitVolume, {absl::StrCat("number ", object.volume)});
  }
  if (object.stamp > tx->LastGenerationStamp()) {
    return Refuse(Code::kUnfitVolume, {absl::StrCat("stamp ", object.stamp)});
  }
  return std::nullopt;
}

// Gives the last block its object, and all bytes of it. The object that it had dies.
void PutObject(Transaction* tx, FileRecord* file, const Object& object, StoredBlock* last) {
  const bool stays = tx->state().bugs.Has(PlantedBug::kD24ReplacedObjectStays);
  if (last->block.object != object && !stays) BuryObject(tx, last->block);
  file->length += object.bytes - last->block.bytes;
  last->block.bytes = object.bytes;
  last->block.object = object;
  UpdateLastBlock(tx, file, last);
}

// A planted bug: the objects of this volume have the old id in their names.
Reply RenameVolume(Transaction* tx, uint32_t number, const std::string& id) {
  VolumeRecord& record = tx->state().volumes[number];
  const std::string key = VolumeKey(number);
  const uint64_t old_hash = RowHash(key, EncodeRecord(record));
  record.id = id;
  tx->rows().Replace(key, old_hash, EncodeRecord(record));
  tx->MarkChanged();
  return Answer(Volume{number, id, record.uri});
}

// Returns the writers of a block without this one.
std::string WithoutServer(const std::string& writers, const std::string& server) {
  std::vector<std::string> servers = ServersIn(writers);
  std::erase(servers, server);
  return ServerList(servers);
}

}  // namespace

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const OpenVolume& op) {
  State& state = tx->state();
  if (op.uri.empty() || op.uri.size() > kMaxUriBytes || op.id.size() != kVolumeIdBytes) {
    return Refuse(Code::kUnfitVolume, {op.uri});
  }
  for (const auto& [number, record] : state.volumes) {
    if (record.uri != op.uri) continue;
    if (state.counters.lineage > 1 && state.bugs.Has(PlantedBug::kD14VolumeRenamed)) {
      return RenameVolume(tx, number, op.id);
    }
    return Answer(Volume{number, record.id, record.uri});
  }
  const uint32_t number = state.volumes.empty() ? 1 : state.volumes.rbegin()->first + 1;
  const VolumeRecord record{op.id, op.uri};
  tx->rows().Insert(VolumeKey(number), EncodeRecord(record));
  state.volumes.emplace(number, record);
  // An older version would lose the objects.
  tx->RaiseFeatureLevel(kContentsFeatureLevel);
  tx->MarkChanged();
  return Answer(Volume{number, op.id, op.uri});
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const ReserveStamps& op) {
  const uint32_t count = std::clamp<uint32_t>(op.count, 1, kMaxStamps);
  const uint64_t first = tx->NewGenerationStamp();
  for (uint32_t i = 1; i < count; ++i) tx->NewGenerationStamp();
  return Answer(NewStamps{first, count});
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const StoreBlock& op) {
  FileAt at;
  StoredBlock last;
  JFS_RETURN_IF_REFUSED(FindLastBlock(tx, op.file_id, op.block, /*recovering=*/false, &at, &last));
  JFS_RETURN_IF_REFUSED(CheckObject(tx, op.object));
  // The writer went on with another data server, or lost the file to another writer.
  const bool late = op.generation_stamp < last.block.generation_stamp;
  if (late && !tx->state().bugs.Has(PlantedBug::kD10LateStoreWins)) {
    return Refuse(Code::kBlockNotWritten, {absl::StrCat(op.block), absl::StrCat(op.file_id)});
  }
  FileRecord file = at.file->record.file;
  PutObject(tx, &file, op.object, &last);
  file.open_block_bytes = last.block.bytes;
  file.truncated_block_bytes.reset();
  file.writer.clear();
  UpdateFile(tx, at.parent, at.name, *at.file, file);
  return Reply{};
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const EndBlockRecovery& op) {
  FileAt at;
  StoredBlock last;
  JFS_RETURN_IF_REFUSED(FindLastBlock(tx, op.file_id, op.block, /*recovering=*/true, &at, &last));
  JFS_RETURN_IF_REFUSED(CheckObject(tx, op.object));
  // Another server has ended that recovery, and the block was opened and lost again.
  if (op.generation_stamp != 0 && op.generation_stamp < last.block.generation_stamp) {
    return Refuse(Code::kBlockNotWritten, {absl::StrCat(op.block), absl::StrCat(op.file_id)});
  }
  FileRecord file = at.file->record.file;
  if (op.object.exists()) {
    PutObject(tx, &file, op.object, &last);
    if (!file.writer.empty()) file.truncated_block_bytes.reset();
    if (tx->state().bugs.Has(PlantedBug::kD26RecoveryKeepsOldLength)) {
      file.truncated_block_bytes = file.open_block_bytes;
    }
  } else if (const std::string others = WithoutServer(file.writer, op.server);
             !others.empty() && others != file.writer) {
    if (!tx->state().bugs.Has(PlantedBug::kD27EmptyServerAskedAgain)) file.writer = others;
    UpdateFile(tx, at.parent, at.name, *at.file, file);
    return Answer(Truth{false});
  }
  const uint64_t bytes = BytesThatRemain(file, last.block);
  if (bytes > 0) RenewGenerationStamp(tx, &file, &last);
  CloseWithBytes(tx, &file, last, bytes);
  UpdateFile(tx, at.parent, at.name, *at.file, file);
  return Answer(Truth{true});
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

namespace {

bool Contains(const std::vector<std::string>& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

// Returns whether the server that asks must end the recovery of a block with these writers.
bool MustRecover(const std::string& writers, const ListBlockRecoveries& query, PlantedBugs bugs) {
  for (const std::string& writer : ServersIn(writers)) {
    if (writer == query.server) return true;
    if (Contains(query.live, writer)) return false;
  }
  if (bugs.Has(PlantedBug::kD17AbsentNotAwaited)) return true;
  for (const std::string& writer : ServersIn(writers)) {
    if (query.not_gone.empty() || Contains(query.not_gone, writer)) return false;
  }
  return true;
}

}  // namespace

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListBlockRecoveries& query) {
  if (!call.caller.superuser) {
    return Refuse(Code::kSuperuserRequired, {call.caller.user, "listBlockRecoveries"});
  }
  BlockRecoveries recoveries;
  for (const InodeId id : state.open_files.recovering()) {
    if (recoveries.blocks.size() >= query.limit) break;
    const OpenFileRecord& record = state.open_files.Find(id)->record;
    const Directory* const parent = state.tree.Find(record.directory);
    // A deleted file keeps its lease until FinishDeletes removes it.
    if (parent == nullptr || !state.tree.IsLive(parent)) continue;
    JFS_ASSIGN_OR_RETURN(const std::optional<EntryRow> row,
                         ReadEntry(view, parent->id, record.name));
    if (!row) return DamagedRow(EntryKey(parent->id, record.name));
    const FileRecord& file = row->record.file;
    if (file.block_count == 0 || !MustRecover(file.writer, query, state.bugs)) {
      continue;
    }
    uint64_t unused_hash = 0;
    JFS_ASSIGN_OR_RETURN(Block block, ReadBlock(view, file, file.block_count - 1, &unused_hash));
    block.bytes = KnownBytes(file, block);
    recoveries.blocks.push_back({id, block});
  }
  return Answer(std::move(recoveries));
}

}  // namespace jfs::ns
