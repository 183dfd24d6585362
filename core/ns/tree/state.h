#ifndef CORE_NS_TREE_STATE_H_
#define CORE_NS_TREE_STATE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "core/kv/overlay.h"
#include "core/kv/view.h"
#include "core/kv/write_batch.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/ns/rows/authority_record.h"
#include "core/ns/rows/entry_changes.h"
#include "core/ns/rows/loaded_keys.h"
#include "core/ns/rows/records.h"
#include "core/ns/rows/recovery_record.h"
#include "core/ns/rows/rows.h"
#include "core/ns/tables/changed_directories.h"
#include "core/ns/tables/directory_tree.h"
#include "core/ns/tables/event_log.h"
#include "core/ns/tables/fault_table.h"
#include "core/ns/tables/hold_table.h"
#include "core/ns/tables/kept_rows.h"
#include "core/ns/tables/migration_table.h"
#include "core/ns/tables/outbox.h"
#include "core/ns/tables/pending_deletes.h"
#include "core/ns/tables/pending_objects.h"
#include "core/ns/tables/policy_table.h"
#include "core/ns/tables/retry_cache.h"
#include "core/ns/tables/snapshot_table.h"
#include "core/ns/tables/token_table.h"

namespace jfs::ns {

// The files that are being written. Each has a row that leads from its id to its entry. They are
// kept in memory, with indexes, so that a call need not look at all of them.
class OpenFiles {
 public:
  struct File {
    OpenFileRecord record;
    uint64_t row_hash = 0;
  };

  const File* Find(InodeId id) const;
  void Restore(InodeId id, const OpenFileRecord& record, uint64_t row_hash);
  // Adds the file, or replaces its record.
  void Put(InodeId id, const OpenFileRecord& record, RowWriter* rows);
  void Remove(InodeId id, RowWriter* rows);
  // Notes what the entry says about the last block. It is not a part of the row.
  void NoteEntry(InodeId id, const FileRecord& file);
  // The files whose last block has known bytes and is being written by data servers, with their
  // owners.
  const std::map<InodeId, std::string>& synced() const { return synced_; }
  // The files that wait for the recovery of their last block.
  const std::set<InodeId>& recovering() const { return recovering_; }
  // Notes the last block of a file, which may be complete. It is not a part of the row either.
  void SetLastBlock(InodeId id, BlockId block);
  // Returns the open file for which this block was noted last, or 0.
  InodeId FindByBlock(BlockId block) const;
  struct Lease {
    // The lease of the holder's live files. Files in deleted directories, which are only waiting to
    // be removed, may have an older one.
    LeaseId id = 0;
    std::set<InodeId> files;
    std::map<InodeId, uint64_t> directories;  // how many of the files each has
  };
  // The leases by holder.
  const std::map<std::string, Lease>& leases() const { return by_holder_; }
  const std::map<InodeId, File>& files() const { return files_; }
  bool AnyIn(InodeId directory) const { return by_directory_.contains(directory); }
  // Returns whether `holder` has a file open in a directory that is not deleted.
  bool AnyLive(const std::string& holder, const DirectoryTree& tree) const;

 private:
  void ForgetLastBlock(InodeId id);
  void Forget(InodeId id);

  std::map<InodeId, File> files_;
  std::map<std::string, Lease> by_holder_;
  std::map<InodeId, uint64_t> by_directory_;  // how many files each has
  std::set<InodeId> recovering_;
  std::map<InodeId, std::string> synced_;
  std::map<InodeId, BlockId> last_blocks_;
  std::map<BlockId, InodeId> by_block_;
};

// Everything that the namespace keeps in memory between log entries. All of it can be rebuilt from
// the rows.
struct State {
  // `cache_size`: see Namespace::Open.
  State(size_t cache_size, PlantedBugs planted);

  // Of tables that are read in order, memory has so many rows.
  const size_t window;
  SchemaRecord schema;
  CountersRecord counters;
  SetLimits limits;
  // Hashes of the meta rows as they were last written. 0: not written yet.
  uint64_t schema_row_hash = 0, counters_row_hash = 0, limits_row_hash = 0;
  uint64_t state_hash = 0;
  // In the states kLoading and kFailed the tree is not in memory, even if it has rows.
  RecoveryRecord recovery;
  uint64_t recovery_row_hash = 0;
  AuthorityRecord authority;
  uint64_t authority_row_hash = 0;
  // Only in the state kLoading, and only if this object has seen the recovery begin.
  std::optional<LoadedKeys> loaded_keys;

  // See IndexSummary.
  std::set<InodeId> detached;

  PendingDeletes pending_deletes;
  DirectoryTree tree;  // always has the roots, and the directories of open files
  OpenFiles open_files;
  RetryCache retry_cache;
  TokenTable tokens;
  Outbox outbox;
  std::map<NamespaceId, NamespaceRecord> namespaces;
  // By number. If there is none, files have no contents, and no call waits for data servers.
  std::map<uint32_t, VolumeRecord> volumes;
  HoldTable holds;
  FaultTable faults;
  PendingObjects pending_objects;
  SnapshotTable snapshots;
  EventLog events;
  MigrationTable migration;
  PolicyTable policies;
  // Blocks may have moved from one file to another up to this position, and not since. After a
  // start, nothing is known of the time before.
  Position blocks_moved;
  std::optional<ChangedDirectories>
      changes;                  // only while they are watched; no result depends on it
  uint64_t resumed_blocks = 0;  // see Namespace
  PlantedBugs bugs;

  Position position() const { return Position::Of(counters.lineage, counters.sequence); }
  PolicyTable::Moment policy_moment() const {
    return {counters.lineage, recovery.state != RecoveryState::kNone};
  }
  // Lets the tree evict directories. REQUIRES: no Transaction exists.
  void TrimTree() const;
  // Returns null if there is no such namespace.
  Directory* Root(NamespaceId ns) const;
  // Returns the namespace that has this name, or had it before it was renamed.
  std::optional<NamespaceId> FindNamespace(std::string_view name) const;
  // Returns whether a directory follows an HDFS, which has checked quotas and protections already.
  bool IsMigrating(const Directory* directory) const {
    return migration.record().active() && tree.NamespaceOf(directory) == kMigratedNamespace;
  }
  // Returns the totals of all namespaces together.
  TreeTotals Totals() const;
  // Returns how many files `holder` has open in directories that are not deleted.
  uint64_t CountOpenFiles(const std::string& holder) const;

  // As in Namespace.
  bool is_new() const { return schema_row_hash == 0; }
  // Returns whether commands have the effects of this cluster version.
  bool HasVersion(uint64_t version) const { return limits.version >= version; }
  // Returns whether a volume is bound to a namespace.
  bool Bound() const;
  // As in Namespace.
  const Settings& settings() const;
  uint64_t setting(std::string_view name) const;
  // Returns VolumeInfo::branch. If no volume is bound, it is the one that a binding would choose.
  uint64_t Branch() const;
  uint64_t LastGenerationStamp() const;
  std::vector<VolumeInfo> DescribeVolumes() const;
  ClusterMode DescribeClusterMode() const;

  // Returns whether rows of deleted trees or snapshots are still to be removed.
  bool deletes_pending() const { return !pending_deletes.empty() || !snapshots.deleted().empty(); }
};

// Reads the roots, open files, tokens, holds, faults and the outbox.
absl::StatusOr<std::unique_ptr<State>> LoadState(const kv::View& view, size_t cache_size,
                                                 PlantedBugs bugs);

// Load and forget the part of the state that belongs to the tree. LoadTree REQUIRES: it is empty.
absl::Status LoadTree(const kv::View& view, State* state);
void ForgetTree(State* state);
// Returns whether a namespace's root directory has a parent or is being deleted.
absl::StatusOr<bool> IsMisplacedRoot(const State& state, const kv::View& view, InodeId root);

// Applies one log entry. Reads see what the entry has written so far. Directories are written once,
// by Finish.
class Transaction {
 public:
  // `view` and `batch` as for Namespace::Apply. `clock` is CommandBatch::wall.
  Transaction(State* state, const kv::View* view, kv::WriteBatch* batch, WallMillis clock)
      : state_(*state),
        overlay_(view, batch),
        changes_(&overlay_),
        rows_(batch, &state->state_hash, state->outbox.recording() ? &changes_ : nullptr),
        kept_(&state->snapshots, &overlay_, &rows_),
        batch_(batch),
        clock_(clock),
        first_sequence_(state->counters.sequence + 1),
        recording_(state->outbox.recording()) {
    if (state->outbox.record().whole) changes_.WatchAll();
  }
  Transaction(const Transaction&) = delete;
  Transaction& operator=(const Transaction&) = delete;

  State& state() { return state_; }
  const kv::View& view() const { return overlay_; }
  RowWriter& rows() { return rows_; }
  KeptRows& kept() { return kept_; }
  SnapshotTable& snapshots() { return state_.snapshots; }
  kv::WriteBatch* batch() { return batch_; }  // for index rows
  DirectoryTree& tree() { return state_.tree; }
  const SetLimits& limits() const { return restoring() ? *restore_limits_ : state_.limits; }
  // While they are set, these limits apply, and no quota does. See IsRestoringPath.
  void set_restore_limits(const SetLimits* limits) { restore_limits_ = limits; }
  bool restoring() const { return restore_limits_ != nullptr; }
  // What the masters' clocks showed for this entry, which can go back. Use it for deadlines.
  WallMillis clock() const { return state_.HasVersion(kVersion050) ? clock_ : wall(); }
  // For timestamps. It never goes back, so it stands still after a clock was ahead.
  WallMillis wall() const { return source_time_.value_or(state_.counters.wall); }
  // While it is set, changes get this time: that of an edit which a migration replays.
  void set_source_time(std::optional<WallMillis> time) { source_time_ = time; }

  InodeId NewInodeId();
  // Returns what NewInodeId will return next.
  InodeId NextInodeId() const;
  Block NewBlock();
  // Returns the id that NewBlock will use next.
  BlockId NextBlockId() const;
  uint64_t NewGenerationStamp();
  uint64_t LastGenerationStamp() const { return state_.LastGenerationStamp(); }
  // Returns the lease of `holder`: the one it has, or a new one. A lease ends with its last live
  // file.
  LeaseId LeaseFor(const std::string& holder);

  // Records a change for State::changes. Touch includes it.
  void NoteChange(const Directory* directory, bool moved = false);
  // Makes Finish write the directory's row.
  void Touch(Directory* directory);
  // Does the same, and sets the modification time to now, because an entry of the directory
  // changed.
  void TouchEntries(Directory* directory);
  // Changes the features of a directory, and touches it.
  void ChangeFeatures(Directory* directory, absl::FunctionRef<void(DirectoryFeatures&)> change);
  // Writes the directories that were touched, their totals, and the size of their kept rows. Finish
  // includes it.
  void WriteDirectories();

  // As in SnapshotTable, but cheap for the directory of the last call and for its entries. So a
  // command that works on many of them, or from an ancestor down, examines each range once. The
  // reference is valid until the next call of either.
  const SnapshotSet& SnapshotSetOf(const Directory* directory);
  SnapshotSet SnapshotSetOf(const Directory* parent, const FileRecord& file);

  // Writes a row of an inode that `snapshot_set` contain, or removes it if `value` is empty.
  // `old_hash` is as for RowWriter::Replace. Returns the new hash.
  uint64_t WriteTreeRow(const SnapshotSet& snapshot_set, std::string_view key, uint64_t old_hash,
                        std::string_view value);

  // Removes such a row, which has the value `old`.
  void RemoveTreeRow(const SnapshotSet& snapshot_set, std::string_view key, std::string_view old);

  // Records an event at or below `directory`, in case the command turns out to be a mutation.
  void AddEvent(const Directory* directory, FileEvent&& event);
  // Call it when the position has jumped, or events were not recorded so far.
  void RestartEvents();

  // Updates the usage of snapshots. Call it after each command. A status is a read error.
  absl::Status ChargeSnapshots();

  // Adds a new directory.
  Directory* AddDirectory(InodeId id, const DirectoryRecord& record);
  // Forgets an unlinked directory, and removes its row.
  void RemoveDirectory(Directory* directory);

  // Adds a volume, or replaces its record.
  void PutVolume(uint32_t number, VolumeRecord record);
  void PutSettings(Settings settings);

  // Makes Finish fail with this read error, unless it is OK. For callers that cannot return it.
  void Fail(const absl::Status& error) { status_.Update(error); }

  // Says that a row of the tree changed. The command is then a mutation, and gets a position of its
  // own.
  void MarkChanged() { changed_ = true; }
  bool TakeChanged();

  // Starts to record changes if the outbox was just switched on. Call it after each command that
  // can do that. REQUIRES: this entry has not changed any row that is recorded.
  void FollowOutbox();
  // Lets the outbox begin with the next mutation. Call it when a backfill has begun.
  void RestartOutbox();
  // Writes the row of state().recovery, or removes it if there is no recovery.
  void WriteRecovery();
  // Replaces state().authority and its row, if they differ.
  void SetAuthority(AuthorityRecord record);
  // Replaces limits() and its row, and with them sets or raises the cluster version.
  void PutLimits(SetLimits limits);
  // Raises SchemaRecord::feature_level. Only kMigrationFeatureLevel needs this, in a cluster that
  // must still have the same rows as release 0.4.0.
  void RaiseFeatureLevel(uint64_t level);

  // Writes the rest, and ends the transaction. A status is a read error.
  absl::Status Finish();

 private:
  void FillOutbox();
  void WriteAuthority();

  State& state_;
  kv::Overlay overlay_;
  EntryChanges changes_;
  RowWriter rows_;
  KeptRows kept_;
  kv::WriteBatch* batch_;
  const WallMillis clock_;
  uint64_t first_sequence_;  // of the first mutation of this entry, if it has one
  std::vector<InodeId> dirty_;
  SnapshotTable::KnownSet known_set_;
  std::pair<SnapshotId, size_t> known_for_;  // the next id and the number of snapshots
  absl::Status status_;
  std::optional<WallMillis> source_time_;
  const SetLimits* restore_limits_ = nullptr;
  bool changed_ = false;
  bool recording_;
};

}  // namespace jfs::ns

#endif  // CORE_NS_TREE_STATE_H_
