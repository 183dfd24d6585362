#include "core/ns/tree/state.h"

#include <algorithm>
#include <functional>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/mirror_record.h"
#include "core/outbox/outbox_row.h"

namespace jfs::ns {
namespace {

// Without a restore, the stamps of a lineage stay below this. A random skip is above it, except in
// one of 2^14 cases.
constexpr uint64_t kUnskippedStamps = uint64_t{1} << 32;

constexpr size_t kLargestWindow = 512;

bool IsLiveDirectory(const DirectoryTree& tree, InodeId id) {
  return tree.IsLive(tree.FindCached(id));
}

uint64_t WithLineage(uint16_t lineage, uint64_t counter) {
  return uint64_t{lineage - 1u} << kLineageShift | counter;
}

// Calls `row` for each row with this prefix, in key order.
absl::Status ForEachRow(
    const kv::View& view, Prefix prefix,
    const std::function<absl::Status(std::string_view key, std::string_view value)>& row) {
  const std::string lower = PrefixOf(prefix);
  const auto at = view.Scan(lower, EndOf(lower));
  for (; at->Valid(); at->Next()) {
    JFS_RETURN_IF_ERROR(row(at->key(), at->value()));
  }
  return at->status();
}

template <typename Record>
absl::Status LoadMeta(const kv::View& view, MetaRow meta, Record* record, uint64_t* row_hash) {
  JFS_ASSIGN_OR_RETURN(auto row, ReadRecord<Record>(view, MetaKey(meta)));
  if (!row.has_value()) return absl::OkStatus();
  *record = std::move(row->record);
  *row_hash = row->hash;
  return absl::OkStatus();
}

absl::Status LoadMetaRows(const kv::View& view, State* state) {
  JFS_RETURN_IF_ERROR(CheckSchema(view));
  JFS_RETURN_IF_ERROR(LoadMeta(view, MetaRow::kSchema, &state->schema, &state->schema_row_hash));
  JFS_RETURN_IF_ERROR(
      LoadMeta(view, MetaRow::kCounters, &state->counters, &state->counters_row_hash));
  JFS_RETURN_IF_ERROR(LoadMeta(view, MetaRow::kLimits, &state->limits, &state->limits_row_hash));
  JFS_RETURN_IF_ERROR(
      LoadMeta(view, MetaRow::kRecovery, &state->recovery, &state->recovery_row_hash));
  JFS_RETURN_IF_ERROR(
      LoadMeta(view, MetaRow::kAuthority, &state->authority, &state->authority_row_hash));
  JFS_ASSIGN_OR_RETURN(IndexSummary summary, RequireSummary(view));
  state->state_hash = summary.state_hash;
  state->retry_cache = RetryCache(summary.retries, state->window);
  state->detached = std::move(summary.detached);
  return absl::OkStatus();
}

absl::Status LoadNamespaces(const kv::View& view, State* state) {
  return ForEachRow(view, Prefix::kNamespace, [&](std::string_view key, std::string_view value) {
    NamespaceId id = 0;
    NamespaceRecord record;
    if (!ParseNamespaceKey(key, &id) || !DecodeRecord(value, &record)) return CorruptRow(key);
    JFS_ASSIGN_OR_RETURN(Directory* const root, state->tree.Find(view, record.root));
    if (root == nullptr) {
      return absl::DataLossError(absl::StrCat("namespace ", record.name, " has root directory ",
                                              record.root, ", which has no row"));
    }
    root->root_of = id;
    state->namespaces.emplace(id, std::move(record));
    return absl::OkStatus();
  });
}

absl::Status LoadVolumes(const kv::View& view, State* state) {
  return ForEachRow(view, Prefix::kVolume, [&](std::string_view key, std::string_view value) {
    uint32_t number = 0;
    VolumeRecord record;
    if (!ParseVolumeKey(key, &number) || !DecodeRecord(value, &record)) return CorruptRow(key);
    state->volumes.emplace(number, std::move(record));
    return absl::OkStatus();
  });
}

absl::Status LoadHolds(const kv::View& view, State* state) {
  return ForEachRow(view, Prefix::kHold, [&](std::string_view key, std::string_view value) {
    return state->holds.Restore(key, value) ? absl::OkStatus() : CorruptRow(key);
  });
}

absl::Status LoadSnapshots(const kv::View& view, State* state) {
  return ForEachRow(view, Prefix::kSnapshot, [&](std::string_view key, std::string_view value) {
    return state->snapshots.Restore(key, value) ? absl::OkStatus() : CorruptRow(key);
  });
}

absl::Status LoadFaults(const kv::View& view, State* state) {
  return ForEachRow(view, Prefix::kFault, [&](std::string_view key, std::string_view value) {
    const std::optional<FaultRow> row = DecodeFaultRow(key, value);
    if (!row) return CorruptRow(key);
    state->faults.Restore(*row);
    return absl::OkStatus();
  });
}

absl::Status LoadPendingObjects(const kv::View& view, State* state) {
  const auto restore = [state](std::string_view key, std::string_view value) {
    return state->pending_objects.Restore(key, value) ? absl::OkStatus() : CorruptRow(key);
  };
  JFS_RETURN_IF_ERROR(ForEachRow(view, Prefix::kPendingObject, restore));
  return ForEachRow(view, Prefix::kPendingDeath, restore);
}

// Returns the id of the last block, or 0. If its row is missing, fsck reports it.
absl::StatusOr<BlockId> ReadLastBlockId(const kv::View& view, const FileRecord& file) {
  if (file.block_count == 0) return BlockId{0};
  if (file.block_count <= kInlineBlocks) return file.inline_blocks.back().id;
  const std::string key = BlockKey(file.id, static_cast<uint32_t>(file.block_count - 1));
  JFS_ASSIGN_OR_RETURN(const auto row, ReadRecord<Block>(view, key));
  return row.has_value() ? row->record.id : BlockId{0};
}

// Finds the blocks that open files write, and the files that wait for the recovery of theirs.
absl::Status LoadOpenBlocks(const kv::View& view, State* state) {
  for (const auto& [id, file] : state->open_files.files()) {
    JFS_ASSIGN_OR_RETURN(const std::optional<EntryRow> entry,
                         ReadEntry(view, file.record.directory, file.record.name));
    if (!entry) continue;  // fsck reports it
    state->open_files.NoteEntry(id, entry->record.file);
    JFS_ASSIGN_OR_RETURN(const BlockId block, ReadLastBlockId(view, entry->record.file));
    state->open_files.SetLastBlock(id, block);
  }
  return absl::OkStatus();
}

absl::Status LoadOpenFiles(const kv::View& view, State* state) {
  return ForEachRow(view, Prefix::kOpenFile, [&](std::string_view key, std::string_view value) {
    InodeId id = 0;
    OpenFileRecord record;
    if (!ParseInodeKey(key, Prefix::kOpenFile, &id) || !DecodeRecord(value, &record)) {
      return CorruptRow(key);
    }
    state->open_files.Restore(id, record, RowHash(key, value));
    return state->tree.Find(view, record.directory).status();
  });
}

absl::Status LoadOutbox(const kv::View& view, State* state) {
  MirrorRecord record;
  uint64_t row_hash = 0;
  JFS_RETURN_IF_ERROR(LoadMeta(view, MetaRow::kMirror, &record, &row_hash));
  state->outbox.RestoreRecord(record, row_hash);
  return ForEachRow(view, Prefix::kOutbox, [&](std::string_view key, std::string_view value) {
    return state->outbox.RestoreRow(key, value) ? absl::OkStatus() : CorruptRow(key);
  });
}

absl::Status LoadTokens(const kv::View& view, State* state) {
  return ForEachRow(view, Prefix::kToken, [&](std::string_view key, std::string_view value) {
    return state->tokens.Restore(key, value) ? absl::OkStatus() : CorruptRow(key);
  });
}

}  // namespace

const OpenFiles::File* OpenFiles::Find(InodeId id) const {
  const auto at = files_.find(id);
  return at == files_.end() ? nullptr : &at->second;
}

void OpenFiles::Forget(InodeId id) {
  const auto at = files_.find(id);
  CHECK(at != files_.end()) << "file " << id << " is not open";
  const auto holder = by_holder_.find(at->second.record.holder);
  holder->second.files.erase(id);
  const auto directory = holder->second.directories.find(at->second.record.directory);
  if (--directory->second == 0) holder->second.directories.erase(directory);
  if (--by_directory_[at->second.record.directory] == 0) {
    by_directory_.erase(at->second.record.directory);
  }
  if (holder->second.files.empty()) by_holder_.erase(holder);
  files_.erase(at);
}

void OpenFiles::Restore(InodeId id, const OpenFileRecord& record, uint64_t row_hash) {
  files_[id] = File{record, row_hash};
  Lease& lease = by_holder_[record.holder];
  lease.id = std::max(lease.id, record.lease);
  lease.files.insert(id);
  ++lease.directories[record.directory];
  ++by_directory_[record.directory];
}

void OpenFiles::Put(InodeId id, const OpenFileRecord& record, RowWriter* rows) {
  uint64_t old_hash = 0;
  if (const File* old = Find(id); old != nullptr) {
    old_hash = old->row_hash;
    Forget(id);
  }
  const uint64_t hash = rows->Replace(OpenFileKey(id), old_hash, EncodeRecord(record));
  Restore(id, record, hash);
}

void OpenFiles::Remove(InodeId id, RowWriter* rows) {
  const File* const file = Find(id);
  CHECK(file != nullptr) << "file " << id << " is not open";
  rows->Remove(OpenFileKey(id), file->row_hash);
  Forget(id);
  synced_.erase(id);
  recovering_.erase(id);
  ForgetLastBlock(id);
}

void OpenFiles::NoteEntry(InodeId id, const FileRecord& file) {
  recovering_.erase(id);
  synced_.erase(id);
  if (file.recovering) recovering_.insert(id);
  if (file.open_block_bytes.value_or(0) > 0 && !file.writer.empty()) synced_[id] = file.owner;
}

void OpenFiles::SetLastBlock(InodeId id, BlockId block) {
  ForgetLastBlock(id);
  if (block == 0) return;
  last_blocks_[id] = block;
  by_block_[block] = id;
}

void OpenFiles::ForgetLastBlock(InodeId id) {
  const auto at = last_blocks_.find(id);
  if (at == last_blocks_.end()) return;
  by_block_.erase(at->second);
  last_blocks_.erase(at);
}

InodeId OpenFiles::FindByBlock(BlockId block) const {
  const auto at = by_block_.find(block);
  return at == by_block_.end() ? 0 : at->second;
}

bool OpenFiles::AnyLive(const std::string& holder, const DirectoryTree& tree) const {
  const auto at = by_holder_.find(holder);
  if (at == by_holder_.end()) return false;
  const Lease& lease = at->second;
  // A client with thousands of open files has probably just opened one that is live.
  if (IsLiveDirectory(tree, Find(*lease.files.rbegin())->record.directory)) return true;
  return std::any_of(lease.directories.begin(), lease.directories.end(),
                     [&](const auto& one) { return IsLiveDirectory(tree, one.first); });
}

State::State(size_t cache_size, PlantedBugs planted)
    : window(std::clamp<size_t>(cache_size, 1, kLargestWindow)),
      pending_deletes(window),
      tree(cache_size, &pending_deletes),
      bugs(planted) {}

void State::TrimTree() const {
  tree.Trim([this](InodeId id) { return open_files.AnyIn(id); });
}

uint64_t State::CountOpenFiles(const std::string& holder) const {
  const auto at = open_files.leases().find(holder);
  if (at == open_files.leases().end()) return 0;
  if (pending_deletes.empty()) return at->second.files.size();
  uint64_t count = 0;
  for (const auto& [directory, files] : at->second.directories) {
    if (IsLiveDirectory(tree, directory)) count += files;
  }
  return count;
}

bool State::Bound() const {
  return std::any_of(volumes.begin(), volumes.end(),
                     [](const auto& volume) { return volume.second.bound(); });
}

uint64_t State::LastGenerationStamp() const {
  return WithLineage(counters.lineage, counters.next_stamp - 1);
}

uint64_t State::Branch() const {
  for (const auto& [number, record] : volumes) {
    if (record.bound()) return record.branch;
  }
  if (counters.next_stamp < kUnskippedStamps) return 0;
  return std::min(counters.next_stamp - CountersRecord().next_stamp, kMaxBranch);
}

std::vector<VolumeInfo> State::DescribeVolumes() const {
  const uint64_t branch = Branch();
  std::vector<VolumeInfo> infos;
  infos.reserve(volumes.size());
  for (const auto& [number, record] : volumes) {
    infos.push_back({number, record.id, record.uri, record.namespaces, branch, record.origin});
  }
  return infos;
}

const Settings& State::settings() const {
  CHECK(!namespaces.empty());
  return namespaces.begin()->second.settings;
}

uint64_t State::setting(std::string_view name) const {
  if (namespaces.empty()) return 0;
  const auto found = settings().find(name);
  return found == settings().end() ? 0 : found->second;
}

ClusterMode State::DescribeClusterMode() const {
  ClusterMode cluster_mode{
      .branch = Branch(),
      .last_stamp = LastGenerationStamp(),
      .mirrored = (outbox.record().state != MirrorState::kOff && !outbox.record().foreign) ||
                  holds.InheritedMillis(counters) > 0,
      .captures = snapshots.header().captures > 0};
  if (counters.safe_mode) cluster_mode.kind = ClusterMode::Kind::kSafeMode;
  if (authority.superseded) cluster_mode.kind = ClusterMode::Kind::kSuperseded;
  if (recovery.state != RecoveryState::kNone) cluster_mode.kind = ClusterMode::Kind::kPast;
  return cluster_mode;
}

Directory* State::Root(NamespaceId ns) const {
  const auto at = namespaces.find(ns);
  return at == namespaces.end() ? nullptr : tree.FindCached(at->second.root);
}

std::optional<NamespaceId> State::FindNamespace(std::string_view name) const {
  for (const auto& [id, record] : namespaces) {
    const std::vector<std::string>& former = record.former_names;
    if (record.name == name || std::find(former.begin(), former.end(), name) != former.end()) {
      return id;
    }
  }
  return std::nullopt;
}

TreeTotals State::Totals() const {
  TreeTotals sum;
  for (const auto& [id, record] : namespaces) {
    const RecursiveTotals& totals = tree.FindCached(record.root)->totals;
    sum.directories += totals.directories;
    sum.files += totals.files;
    sum.bytes += totals.bytes;
  }
  return sum;
}

absl::Status LoadTree(const kv::View& view, State* state) {
  CHECK_EQ(state->tree.size(), 0u);
  JFS_RETURN_IF_ERROR(state->pending_deletes.Load(view));
  JFS_RETURN_IF_ERROR(LoadNamespaces(view, state));
  JFS_RETURN_IF_ERROR(LoadVolumes(view, state));
  JFS_RETURN_IF_ERROR(LoadHolds(view, state));
  JFS_RETURN_IF_ERROR(LoadFaults(view, state));
  JFS_RETURN_IF_ERROR(LoadPendingObjects(view, state));
  JFS_RETURN_IF_ERROR(LoadSnapshots(view, state));
  JFS_RETURN_IF_ERROR(state->migration.Load(view));
  JFS_RETURN_IF_ERROR(state->policies.Load(view));
  JFS_RETURN_IF_ERROR(LoadOpenFiles(view, state));
  return LoadOpenBlocks(view, state);
}

void ForgetTree(State* state) {
  state->namespaces.clear();
  state->volumes.clear();
  state->holds = HoldTable();
  state->faults = FaultTable();
  state->pending_objects = PendingObjects();
  state->snapshots = SnapshotTable();
  state->migration = MigrationTable();
  state->policies = PolicyTable();
  state->pending_deletes.Clear();
  state->open_files = OpenFiles();
  state->tree.Clear();
}

absl::StatusOr<bool> IsMisplacedRoot(const State& state, const kv::View& view, InodeId root) {
  JFS_ASSIGN_OR_RETURN(const auto pending, state.pending_deletes.Find(view, root));
  return pending.has_value() || state.tree.FindCached(root)->parent_id != 0;
}

absl::StatusOr<std::unique_ptr<State>> LoadState(const kv::View& view, size_t cache_size,
                                                 PlantedBugs bugs) {
  auto state = std::make_unique<State>(cache_size, bugs);
  JFS_RETURN_IF_ERROR(LoadMetaRows(view, state.get()));
  const RecoveryState recovery = state->recovery.state;
  if (recovery != RecoveryState::kLoading && recovery != RecoveryState::kFailed) {
    JFS_RETURN_IF_ERROR(LoadTree(view, state.get()));
    // Such a root could be deleted, and everything relies on it.
    for (const auto& [id, record] : state->namespaces) {
      JFS_ASSIGN_OR_RETURN(const bool misplaced, IsMisplacedRoot(*state, view, record.root));
      if (misplaced) return CorruptRow(DirectoryKey(record.root));
    }
  }
  JFS_RETURN_IF_ERROR(LoadOutbox(view, state.get()));
  JFS_RETURN_IF_ERROR(LoadTokens(view, state.get()));
  state->blocks_moved = state->position();
  return state;
}

InodeId Transaction::NewInodeId() {
  CHECK_LT(state_.counters.next_inode >> kLineageShift, 1u);
  return WithLineage(state_.counters.lineage, state_.counters.next_inode++);
}

InodeId Transaction::NextInodeId() const {
  return WithLineage(state_.counters.lineage, state_.counters.next_inode);
}

Block Transaction::NewBlock() {
  Block block;
  block.id = WithLineage(state_.counters.lineage, state_.counters.next_block++);
  block.generation_stamp = NewGenerationStamp();
  return block;
}

BlockId Transaction::NextBlockId() const {
  return WithLineage(state_.counters.lineage, state_.counters.next_block);
}

uint64_t Transaction::NewGenerationStamp() {
  return WithLineage(state_.counters.lineage, state_.counters.next_stamp++);
}

LeaseId Transaction::LeaseFor(const std::string& holder) {
  const auto lease = state_.open_files.leases().find(holder);
  if (lease == state_.open_files.leases().end()) return state_.counters.next_lease++;
  if (state_.open_files.AnyLive(holder, state_.tree)) return lease->second.id;
  return state_.counters.next_lease++;
}

void Transaction::NoteChange(const Directory* directory, bool moved) {
  if (!state_.changes.has_value() || directory == nullptr) return;
  state_.changes->changed.insert(directory->id);
  if (moved) state_.changes->moved.insert(directory->id);
}

void Transaction::Touch(Directory* directory) {
  NoteChange(directory);
  if (directory->dirty) return;
  directory->dirty = true;
  dirty_.push_back(directory->id);
}

void Transaction::TouchEntries(Directory* directory) {
  if (!source_time_.has_value()) {
    directory->mtime = std::max(directory->mtime, wall());
  } else if (wall().value != 0) {
    directory->mtime = LaterOnSource(wall(), directory->mtime);
  }
  Touch(directory);
}

void Transaction::ChangeFeatures(Directory* directory,
                                 absl::FunctionRef<void(DirectoryFeatures&)> change) {
  DirectoryFeatures features = directory->features();
  change(features);
  tree().SetFeatures(directory, std::move(features));
  Touch(directory);
}

// No change of the tree takes a directory into or out of a snapshot.
const SnapshotSet& Transaction::SnapshotSetOf(const Directory* directory) {
  const std::pair now(snapshots().header().next, snapshots().size());
  if (std::exchange(known_for_, now) != now) known_set_ = {};
  if (known_set_.directory != directory->id)
    known_set_ = {directory->id, snapshots().SnapshotSetOf(directory, &known_set_)};
  return known_set_.snapshot_set;
}

SnapshotSet Transaction::SnapshotSetOf(const Directory* parent, const FileRecord& file) {
  SnapshotSetOf(parent);
  return snapshots().SnapshotSetOf(parent, file, &known_set_);
}

void Transaction::WriteDirectories() {
  for (const InodeId id : dirty_) {
    Directory* const directory = tree().FindCached(id);
    if (directory == nullptr) continue;  // this entry removed it
    directory->row_hash = WriteTreeRow(SnapshotSetOf(directory), DirectoryKey(id),
                                       directory->row_hash, EncodeRecord(directory->Record()));
    directory->dirty = false;
  }
  dirty_.clear();
  // With its totals saved, every directory of a snapshot has its content summary at once.
  tree().WriteTotals(batch_, [this](const Directory& directory, const RecursiveTotals& below) {
    const SnapshotSet& snapshot_set = SnapshotSetOf(&directory);
    if (snapshot_set.empty()) return;
    Fail(kept_.Save(snapshot_set, TotalsKey(directory.id),
                    below == RecursiveTotals() ? "" : EncodeTotals(below)));
  });
  for (const auto& [root, bytes] : kept_.TakeRowBytes()) {
    if (state_.HasVersion(kVersion050)) snapshots().AddKeptRowBytes(root, bytes, &rows_);
  }
}

uint64_t Transaction::WriteTreeRow(const SnapshotSet& snapshot_set, std::string_view key,
                                   uint64_t old_hash, std::string_view value) {
  if (!snapshot_set.empty())
    Fail(old_hash == 0 ? kept_.Save(snapshot_set, key, value, "")
                       : kept_.Save(snapshot_set, key, value));
  if (!value.empty()) return rows_.Replace(key, old_hash, value);
  rows_.Remove(key, old_hash);
  return 0;
}

void Transaction::RemoveTreeRow(const SnapshotSet& snapshot_set, std::string_view key,
                                std::string_view old) {
  Fail(kept_.Save(snapshot_set, key, "", old));
  rows_.Remove(key, RowHash(key, old));
}

void Transaction::AddEvent(const Directory* directory, FileEvent&& event) {
  if (state_.IsMigrating(directory)) return;
  event.ns = tree().NamespaceOf(directory);
  state_.events.Add(std::move(event));
}

void Transaction::RestartEvents() { state_.events.Restart(&state_.counters, &rows_); }

absl::Status Transaction::ChargeSnapshots() {
  for (const auto& charge : kept_.TakeCharges()) {
    JFS_ASSIGN_OR_RETURN(Directory* const root, tree().Find(view(), charge.first));
    if (root == nullptr) continue;  // it was deleted after its last snapshot
    ChangeFeatures(
        root, [&](DirectoryFeatures& features) { features.snapshots.usage.Add(charge.second); });
  }
  return status_;
}

Directory* Transaction::AddDirectory(InodeId id, const DirectoryRecord& record) {
  Directory* const directory = tree().Add(id, record);
  Touch(directory);
  return directory;
}

void Transaction::RemoveDirectory(Directory* directory) {
  const SnapshotSet& snapshot_set = SnapshotSetOf(directory);
  if (directory->row_hash != 0)
    WriteTreeRow(snapshot_set, DirectoryKey(directory->id), directory->row_hash, "");
  if (directory->totals_dirty) Fail(kept_.Save(snapshot_set, TotalsKey(directory->id), ""));
  Fail(kept_.KeepNames(snapshot_set, {.directories = 1}));
  snapshots().RemoveRoot(directory->id, &rows_);
  if (directory->features().xattr_count > 0) {
    const auto zone = ReadRecord<Reencryption>(view(), ZoneRowKey(directory->id));
    Fail(zone.status());
    if (zone.ok() && zone->has_value()) rows_.Remove(ZoneRowKey(directory->id), (*zone)->hash);
  }
  tree().Remove(directory, batch_);
}

void Transaction::PutVolume(uint32_t number, VolumeRecord record) {
  const std::string key = VolumeKey(number);
  const auto old = state_.volumes.find(number);
  const uint64_t hash = old == state_.volumes.end() ? 0 : RowHash(key, EncodeRecord(old->second));
  rows_.Replace(key, hash, EncodeRecord(record));
  state_.volumes[number] = std::move(record);
  MarkChanged();
}

void Transaction::PutSettings(Settings settings) {
  MarkChanged();
  if (state_.namespaces.empty() || settings == state_.settings()) return;
  auto& [id, record] = *state_.namespaces.begin();
  const std::string key = NamespaceKey(id);
  const uint64_t hash = RowHash(key, EncodeRecord(record));
  record.settings = std::move(settings);
  rows_.Replace(key, hash, EncodeRecord(record));
}

bool Transaction::TakeChanged() { return std::exchange(changed_, false); }

void Transaction::FollowOutbox() {
  if (recording_ || !state_.outbox.recording()) return;
  recording_ = true;
  rows_.Watch(&changes_);
  if (state_.outbox.record().whole) changes_.WatchAll();
  // A recovered store continues the sequence of the lost one.
  first_sequence_ = state_.counters.sequence + 1;
}

void Transaction::RestartOutbox() {
  CHECK(state_.outbox.recording());
  if (!recording_) rows_.Watch(&changes_);
  recording_ = true;
  // Rows that this entry changed earlier may be among the changes. That does no harm: the values
  // are those at its end.
  first_sequence_ = state_.counters.sequence + 1;
}

void Transaction::WriteRecovery() {
  const std::string key = MetaKey(MetaRow::kRecovery);
  uint64_t& hash = state_.recovery_row_hash;
  if (state_.recovery.state != RecoveryState::kNone) {
    hash = rows_.Replace(key, hash, EncodeRecord(state_.recovery));
  } else if (hash != 0) {
    rows_.Remove(key, std::exchange(hash, 0));
  }
}

void Transaction::SetAuthority(AuthorityRecord record) {
  record.changes = state_.authority.changes;
  if (record == state_.authority) return;
  ++record.changes;
  state_.authority = std::move(record);
  WriteAuthority();
}

void Transaction::WriteAuthority() {
  state_.authority_row_hash = rows_.Replace(MetaKey(MetaRow::kAuthority), state_.authority_row_hash,
                                            EncodeRecord(state_.authority));
}

void Transaction::PutLimits(SetLimits limits) {
  // The leader may have proposed them before a FinalizeUpgrade was applied.
  if (!state_.is_new()) limits.version = std::max(limits.version, state_.limits.version);
  if (state_.limits == limits) return;
  state_.limits = std::move(limits);
  const uint64_t level = std::max(state_.limits.version, kFeatureLevel040);
  if (state_.is_new()) {
    state_.schema.feature_level = level;  // Finish writes both rows
    return;
  }
  RaiseFeatureLevel(level);
  state_.limits_row_hash =
      rows_.Replace(MetaKey(MetaRow::kLimits), state_.limits_row_hash, EncodeRecord(state_.limits));
}

void Transaction::RaiseFeatureLevel(uint64_t level) {
  if (state_.schema.feature_level >= level) return;
  state_.schema.feature_level = level;
  // Before the first Finish there is no row to replace. That Finish will write this value.
  if (state_.is_new()) return;
  state_.schema_row_hash =
      rows_.Replace(MetaKey(MetaRow::kSchema), state_.schema_row_hash, EncodeRecord(state_.schema));
}

void Transaction::FillOutbox() {
  const CountersRecord& counters = state_.counters;
  std::vector<outbox::RowChange> changes = changes_.Take();
  if (counters.sequence < first_sequence_) {
    CHECK(changes.empty()) << "row " << KeyText(changes[0].key) << " changed without a mutation";
    return;
  }
  outbox::OutboxRow row;
  row.first = first_sequence_;
  row.last = counters.sequence;
  row.wall = counters.wall;
  row.next_lease = counters.next_lease;
  row.next_namespace = counters.next_namespace;
  const TreeTotals totals = state_.Totals();
  row.directories = totals.directories;
  row.files = totals.files;
  row.bytes = totals.bytes;
  row.changes = std::move(changes);
  row.others = changes_.TakeOthers();
  state_.outbox.Add(std::move(row), &rows_);
}

absl::Status Transaction::Finish() {
  WriteDirectories();
  JFS_RETURN_IF_ERROR(status_);
  snapshots().Finish(&rows_);
  state_.migration.Finish(&rows_);
  JFS_RETURN_IF_ERROR(changes_.status());
  const bool whole = state_.outbox.record().whole;
  state_.events.Flush(&state_.counters, &rows_);
  // If the journal is the log, a master with an empty disk reads all of it since the oldest event.
  JFS_RETURN_IF_ERROR(state_.events.Trim(view(), state_.counters, limits().event_bytes,
                                         whole ? limits().retry_cache_millis : UINT64_MAX, &rows_));
  // The journal needs every entry, also if it has changed nothing in the tree.
  if (whole && state_.counters.sequence < first_sequence_) ++state_.counters.sequence;
  // A master that begins with the mirror and the end of the journal finds these rows there.
  if (whole || state_.is_new()) {
    state_.schema_row_hash = rows_.Replace(MetaKey(MetaRow::kSchema), state_.schema_row_hash,
                                           EncodeRecord(state_.schema));
    state_.limits_row_hash = rows_.Replace(MetaKey(MetaRow::kLimits), state_.limits_row_hash,
                                           EncodeRecord(state_.limits));
  }
  if (whole && state_.authority_row_hash != 0) WriteAuthority();
  state_.counters_row_hash = rows_.Replace(MetaKey(MetaRow::kCounters), state_.counters_row_hash,
                                           EncodeRecord(state_.counters));
  if (state_.outbox.recording()) FillOutbox();
  state_.outbox.Finish(state_.HasVersion(kVersion050), &rows_);
  WriteHashAndSummary({state_.state_hash, state_.retry_cache.totals(), state_.detached}, batch_);
  return absl::OkStatus();
}

}  // namespace jfs::ns
