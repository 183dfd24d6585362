#ifndef CORE_NS_NAMESPACE_H_
#define CORE_NS_NAMESPACE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "core/kv/view.h"
#include "core/kv/write_batch.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/ns/recovery/fsck.h"  // part of what callers get
#include "core/ns/rows/authority_record.h"
#include "core/ns/rows/mirror_record.h"    // part of what callers get
#include "core/ns/rows/recovery_record.h"  // part of what callers get
#include "core/ns/tables/pending_objects.h"
#include "core/ns/tables/policy_table.h"
#include "core/ns/tree/subtree_check.h"

namespace jfs::ns {

struct Migration;

// The namespace as a pure state machine over a key-value view. On every node, the same commands on
// the same state give the same bytes. One thread at a time may use it.
//
// Memory has only what can be rebuilt from the rows: open files, and a cache of directories.
class Namespace {
 public:
  static constexpr size_t kDefaultCacheSize = 100'000;

  // Opens the state in `view`, in time linear in its open files. An empty view is an empty state.
  // Between calls, memory has about `cache_size` directories besides those above open files.
  //
  // Returns DataLoss if a row cannot be decoded, and FailedPrecondition for a state that is too
  // old or too new, or has stale indexes: see EnsureIndexes. REQUIRES: cache_size > 0.
  static absl::StatusOr<std::unique_ptr<Namespace>> Open(const kv::View& view, PlantedBugs bugs,
                                                         size_t cache_size = kDefaultCacheSize);
  ~Namespace();

  // Applies the log entry at `index`. `payload` is an encoded CommandBatch (codec.h). Appends one
  // reply for each command. Refusals by the rules of the namespace are replies. `ownerships`, if
  // given, also gets one element for each.
  //
  // `view` is the store. *batch has the changes of earlier entries that are not in the store yet.
  // Apply reads through the batch and adds to it, so that several entries can share one. Memory is
  // ahead of the store until the caller writes the batch. The caller must write it before it drops
  // it.
  //
  // A status that is not OK is terminal for this node, and the batch must not be written. It is a
  // read error of the view, corruption (DataLoss), or a command that this version does not know
  // (Unimplemented). REQUIRES: indexes rise.
  absl::Status Apply(const kv::View& view, uint64_t index, std::string_view payload,
                     kv::WriteBatch* batch, std::vector<Reply>* replies,
                     Ownerships* ownerships = nullptr);

  // Answers a read from the state after the last Apply. `view` must show that state: the store,
  // below a kv::Overlay with the changes that are not written yet. The status means the same as for
  // Apply.
  absl::Status Read(const kv::View& view, const ReadRequest& request, Reply* reply) const;

  // Returns the recursive permission check of a call, not yet begun, if it takes more than `rows`
  // rows. Such a call should get a verdict before it is executed. A read with a smaller check gets
  // its verdict here, which is valid until the next Apply.
  using LargeCheck = absl::StatusOr<std::optional<SubtreeCheck>>;
  LargeCheck FindLargeCheck(const kv::View& view, const Command& command, uint64_t rows,
                            WallMillis now) const;
  LargeCheck FindLargeCheck(const kv::View& view, ReadRequest* request, uint64_t rows) const;
  // Returns the cache, for SubtreeCheck. Ask again for each slice: that keeps it within its bound.
  const DirectoryTree& tree() const;
  // Returns the changes since the last call, if that had `watch` set.
  ChangedDirectories TakeChanges(bool watch);

  // Return whether a remembered call or a token can still expire, and whether a deleted subtree or
  // snapshot waits for removal. The leader then proposes Advance every 5 s, or FinishDeletes.
  // During a recovery no subtree waits.
  bool anything_can_expire() const;
  bool deletes_pending() const;

  Position position() const;
  // Returns the sum of the hashes of all rows. If it differs between two nodes at the same index,
  // their states differ. Apply keeps it up to date. It has a row of its own, so that Open need not
  // read all files. fsck computes it again.
  uint64_t state_hash() const;
  // Returns nothing if no entry has been applied yet: the first one sets it.
  std::optional<uint64_t> cluster_version() const;
  bool is_new() const { return !cluster_version().has_value(); }
  // Returns whether it has never had a file or a directory besides the roots, nor begun to load
  // any.
  bool is_unused() const;

  using Totals = TreeTotals;
  Totals totals(NamespaceId ns) const;
  struct NamespaceInfo {
    NamespaceId id = 0;
    std::string name;
    InodeId root = 0;
    std::vector<std::string> former_names;
  };
  std::vector<NamespaceInfo> namespaces() const;
  bool has_namespaces() const;
  // Returns where the contents of files are stored, by number.
  std::vector<VolumeInfo> volumes() const;
  size_t volume_count() const;  // it never falls, and the ids of volumes never change
  struct FaultCounts {
    uint64_t missing = 0, corrupt = 0, incomplete = 0;
  };
  // Returns how many blocks have a BlockFault, in constant time.
  FaultCounts block_faults() const;
  const PendingObjects& pending_objects() const;
  // Returns how much the pending objects, and those in the outbox, have yet to write to the block
  // store and the mirror.
  uint64_t object_backlog_bytes() const;
  // Returns the namespace that has this name, or had it before it was renamed.
  std::optional<NamespaceId> FindNamespace(std::string_view name) const;
  // Returns the present name of the namespace that had this name. Returns nothing if a namespace
  // still has it, or if none ever had it.
  std::optional<std::string> FindNewName(std::string_view name) const;

  // Returns the clients that have files open. The leader needs them: only it knows when a lease was
  // last renewed. Files that wait for the recovery of their last block are left out. During a
  // recovery from a mirror leases cannot be renewed or end, and the list is empty.
  struct LeaseInfo {
    std::string holder;
    LeaseId lease = 0;
    uint64_t files = 1;  // only leases() counts them
  };
  std::vector<LeaseInfo> leases() const;
  bool has_open_files() const;
  // Returns whether changes of the tree are refused.
  bool safe_mode() const;
  std::optional<LeaseInfo> LeaseOf(InodeId file) const;
  // Returns the lease on the open file that the path leads to, if there is one. A status is a read
  // error.
  absl::StatusOr<std::optional<LeaseInfo>> LeaseAt(const kv::View& view, NamespaceId ns,
                                                   const std::string& path) const;

  // Says whether there is a mirror, how far it is, and what waits for it. `trim_pending`: there are
  // rows that the mirror has already. Each log entry removes some.
  struct MirrorStatus {
    MirrorRecord record;
    uint64_t outbox_rows = 0, outbox_bytes = 0;
    bool trim_pending = false;
  };
  MirrorStatus mirror() const;
  Migration migration() const;
  PolicyStatus policies(NamespaceId ns) const;
  // Returns whether a caller has to wait for current policies, and so gets kPoliciesMissing.
  bool AwaitsPolicies(NamespaceId ns, const Caller& caller) const;

  // Returns what this store is being recovered from, and how far that is. The state is kNone in an
  // ordinary store, and after a recovered one was claimed.
  //
  // In all other states, changes of the tree and of settings are refused with kRecoveryMode for
  // every user. Of the leader's own commands, only SetLimits and those of the recovery do
  // something. No call is remembered. Reads are refused until the state is kFinished: with
  // kRecoveryLoading, or with kRecoveryFailed.
  const RecoveryRecord& recovery() const;
  const AuthorityRecord& authority() const;
  // The replicated settings, which REQUIRE a namespace, and one of them, or 0 if it is missing.
  const Settings& settings() const;
  uint64_t setting(std::string_view name) const;
  ClusterMode cluster_mode() const;
  // Returns how often a writer has gone on with a stored block, since this object was opened.
  uint64_t resumed_blocks() const;

  const SetLimits& limits() const;
  // Returns the number of delegation tokens, with those that have just expired.
  uint64_t tokens() const;
  struct SnapshotStatus {
    SnapshotCounts counts;
    uint64_t deleting = 0;  // snapshots that are not cleaned up yet
    uint64_t unstored = 0;  // captures
    uint64_t schedules = 0;
  };
  SnapshotStatus snapshots() const;
  // Returns how many usual commands this one can cost in addition: its path may have as many ranges
  // as a directory has snapshots, and its block as many captures.
  uint64_t SnapshotWeightOf(const Operation& operation) const;
  bool HasSnapshot(SnapshotId id) const;
  struct DueSchedule {
    InodeId root = 0;
    Duration interval = 0;
    friend auto operator<=>(const DueSchedule&, const DueSchedule&) = default;
  };
  // Returns the directories whose scheduled snapshot is due, the most overdue first.
  std::vector<DueSchedule> DueSchedules(WallMillis now) const;
  // The greatest values among all schedules, in seconds: the age of the last snapshot, and the time
  // since the one after it was due.
  struct ScheduleLag {
    uint64_t age = 0, overdue = 0;
  };
  ScheduleLag schedule_lag(WallMillis now) const;

  struct RetryCacheStatus {
    uint64_t rows = 0, bytes = 0;
    uint64_t refusals = 0;  // by ExceedsRetryCacheShare
  };
  RetryCacheStatus retry_cache() const;
  // Returns whether the retry cache has the reply to a call. A status is a read error.
  absl::StatusOr<bool> Remembers(const kv::View& view, const CallId& call) const;
  // Returns whether a command would add to the retry cache although its user has `limit` bytes
  // there. A retry adds nothing, and must get its reply before that is forgotten.
  absl::StatusOr<bool> ExceedsRetryCacheShare(const kv::View& view, const Command& command,
                                              uint64_t limit) const;
  struct DirectoryCacheStatus {
    uint64_t directories = 0;
    uint64_t misses = 0;  // directories that were read from the store since Open
  };
  DirectoryCacheStatus directory_cache() const;

 private:
  class Impl;
  explicit Namespace(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

// Some reads in snapshots take several slices. Call this after each Namespace::Read. If it returns
// true, *request is the next slice, and *reply means nothing. The state may change in between.
bool ContinueRead(ReadRequest* request, Reply* reply);

}  // namespace jfs::ns

#endif  // CORE_NS_NAMESPACE_H_
