#ifndef SIM_WORLD_PROBES_H_
#define SIM_WORLD_PROBES_H_

#include <array>
#include <compare>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/knobs.h"

namespace jfs::sim {

// Situations that a campaign has to reach. A fault that never met anything proves nothing. They are
// counted per run and summed over the campaign. A large campaign fails if one of them stays at
// zero.
#define JFS_SIM_PROBES(X)                                               \
  X(kElections, "elections")                                            \
  X(kLogTruncations, "log truncations")                                 \
  X(kTornTails, "torn tails cut")                                       \
  X(kRotFound, "rot found in the log")                                  \
  X(kLyingSyncCrashes, "crashes that lost synced writes")               \
  X(kLossesWithheld, "losses withheld: others had no copy")             \
  X(kMisdirectedWrites, "misdirected writes")                           \
  X(kLostRenames, "directory changes lost")                             \
  X(kDisksLost, "disks lost")                                           \
  X(kReadmissions, "disks re-admitted")                                 \
  X(kStatesRotten, "states that rotted")                                \
  X(kStatesReplaced, "states replaced, the log was good")               \
  X(kLeadersWithoutState, "leaders without a state")                    \
  X(kCopiesPutBack, "old copies of disks put back")                     \
  X(kRescues, "clusters that began again with one disk")                \
  X(kRestores, "clusters that began again with a backup")               \
  X(kRescuesWhole, "clusters that were whole again after that")         \
  X(kMasterChanges, "changes of the masters that finished")             \
  X(kMasterChangesAborted, "changes of the masters that were aborted")  \
  X(kLostDuringChange, "destroying faults during such a change")        \
  X(kRemovedMastersEnded, "removed masters that ended")                 \
  X(kSnapshotsSent, "snapshots sent")                                   \
  X(kSnapshotInstalls, "snapshots installed")                           \
  X(kInstallCrashes, "crashes inside an installation")                  \
  X(kInstallsRefused, "installations refused by checksum")              \
  X(kStagingResumed, "staged snapshots resumed")                        \
  X(kStagingRefused, "snapshots refused for lack of room")              \
  X(kStateRewinds, "state stores behind their log after a crash")       \
  X(kStateAheadOfLog, "state stores ahead of their log at start")       \
  X(kCrashes, "crashes")                                                \
  X(kClusterCrashes, "crashes of all nodes at once")                    \
  X(kCrashesMidWrite, "crashes with disk writes under way")             \
  X(kSendCrashes, "crashes right after sending")                        \
  X(kSecondFaults, "faults right after a change of role")               \
  X(kPauses, "pauses")                                                  \
  X(kDrains, "drains")                                                  \
  X(kTransfers, "leader transfers asked for")                           \
  X(kClockSteps, "wall clock steps")                                    \
  X(kDiskErrors, "disk errors")                                         \
  X(kDiskFull, "disks out of space")                                    \
  X(kDiskHangs, "hung disks")                                           \
  X(kPartitions, "partitions")                                          \
  X(kBridges, "bridge partitions")                                      \
  X(kOneWay, "one-way partitions")                                      \
  X(kFromTheDead, "messages of processes that had died since")          \
  X(kConnectionsReset, "connections reset")                             \
  X(kFramesCorrupt, "corrupt frames refused")                           \
  X(kHalfOpen, "half-open connections")                                 \
  X(kDuplicates, "messages duplicated")                                 \
  X(kReordered, "messages reordered")                                   \
  X(kLeaseReads, "reads answered by lease")                             \
  X(kLeaseReadsRefused, "lease reads refused at reply")                 \
  X(kConfirmedReads, "reads answered after a round")                    \
  X(kFollowerReads, "reads answered by a follower")                     \
  X(kFollowerReadsWaited, "follower reads that had to wait")            \
  X(kFollowerReadsOld, "follower reads that lack a committed change")   \
  X(kFollowerReadsAcross, "follower reads after a change of lineage")   \
  X(kFollowerReadsLate, "follower reads that waited in vain")           \
  X(kFollowerReadsRefused, "follower reads refused for other reasons")  \
  X(kReadsRefused, "reads refused")                                     \
  X(kWritesRefused, "writes refused")                                   \
  X(kWritesUnknown, "writes with unknown outcome")                      \
  X(kDiskLowRefused, "writes refused for lack of disk space")           \
  X(kNotMirroredRefused, "calls refused because the mirror is late")    \
  X(kMirrorAwaited, "steps with answers waiting for the mirror")        \
  X(kBusyRefused, "calls refused as busy")                              \
  X(kClientTimeouts, "client timeouts")                                 \
  X(kRetriesAnswered, "retries answered from the cache")                \
  X(kFailovers, "client failovers")                                     \
  X(kOldReads, "reads below the newest index")                          \
  X(kLeasesRenewed, "renewals of file leases")                          \
  X(kLeasesReleased, "file leases run out")                             \
  X(kQuotaRefused, "calls refused by a quota")                          \
  X(kPermissionRefused, "calls refused for lack of a permission")       \
  X(kRefusedHalfway, "calls refused when half was done")                \
  X(kTruncations, "files truncated")                                    \
  X(kConcats, "files joined")                                           \
  X(kXAttrsFull, "attributes refused by an inode that is full")         \
  X(kSafeModes, "safe mode asked for")                                  \
  X(kSafeModeRefused, "calls refused in safe mode")                     \
  X(kSafeModeElections, "elections in safe mode")                       \
  X(kTokenAuthentications, "authentications by token")                  \
  X(kTokensExpired, "tokens refused because they had expired")          \
  X(kTokensOfOldLineage, "tokens refused after a recovery")             \
  X(kDurabilityChecks, "quorum durability verified on the disks")       \
  X(kSearchChecks, "histories checked by search")                       \
  X(kFsckRuns, "fsck runs")                                             \
  X(kTablestoreOutages, "requests during an outage")                    \
  X(kTablestoreThrottled, "requests throttled")                         \
  X(kTablestoreLate, "requests that land late")                         \
  X(kCollisions, "late requests that met another writer's")             \
  X(kSealedAlive, "mirrors sealed under a living cluster")              \
  X(kTablestoreLost, "answers of Tablestore lost")                      \
  X(kTablestoreErrorAfter, "requests that failed after taking effect")  \
  X(kTablestorePartial, "batches and pages that fail in part")          \
  X(kMirrorSynced, "positions seen as synced")                          \
  X(kMirrorStale, "outboxes over their cap")                            \
  X(kBackfills, "backfills begun")                                      \
  X(kBackfillsCompared, "mirrors compared that a backfill has built")   \
  X(kRecoveredBefore, "recoveries during a backfill")                   \
  X(kStaleWriters, "uploads by a leader that was replaced")             \
  X(kFullLosses, "clusters lost for good")                              \
  X(kRecoveries, "recoveries finished")                                 \
  X(kRecoveriesResumed, "recoveries continued by another leader")       \
  X(kWindowsRepeated, "windows of rows that another leader began anew") \
  X(kSlicesCut, "slices of a data table that took several pages")       \
  X(kSealsLost, "seals whose answer was lost")                          \
  X(kSealsWaited, "seals that waited for a living writer")              \
  X(kSleepersWoken, "sealed clusters that woke up")                     \
  X(kClaimsLost, "claims lost to another cluster")                      \
  X(kRowsCompared, "rows compared after a recovery")                    \
  X(kPositionsLost, "mutations lost with a cluster")                    \
  X(kDisagreements, "masters that disagreed about the mirror")          \
  X(kStoreOutages, "requests to the block store during an outage")      \
  X(kStoreLate, "requests to the block store that land late")           \
  X(kStoreLost, "answers of the block store lost")                      \
  X(kStoreRot, "corrupt answers of the block store")                    \
  X(kPutsRepeated, "objects written again")                             \
  X(kPutsAfterDelete, "objects written after their deletion")           \
  X(kDataServerCrashes, "crashes of data servers")                      \
  X(kServerDisksLost, "disks of data servers lost")                     \
  X(kPipelinesBroken, "connections of pipelines broken")                \
  X(kServersSilent, "silent data servers")                              \
  X(kEmptyMasters, "data servers that met empty masters")               \
  X(kStagingErrors, "errors of staging disks")                          \
  X(kStagingFull, "writes to full staging disks")                       \
  X(kStagingRot, "bits flipped in replicas")                            \
  X(kPipelinesRecovered, "pipeline recoveries")                         \
  X(kReplicasTransferred, "replicas copied to a replacement")           \
  X(kReplicasCorrupt, "corrupt replicas found")                         \
  X(kUploadsDelegated, "blocks stored by the next server")              \
  X(kExtentsAdded, "appends stored as an extent")                       \
  X(kFanOutBlocks, "blocks of fan-out writers")                         \
  X(kRecoveriesForced, "forced block recoveries")                       \
  X(kReplicasQuarantined, "replicas put into lost+found")               \
  X(kOpenBlocksRead, "lengths of open blocks told")                     \
  X(kReadersRedirected, "readers sent to a newer object")               \
  X(kCacheHits, "bytes read from a cache")                              \
  X(kBytesPrefetched, "bytes prefetched for a scan")                    \
  X(kObjectsPending, "objects sent to the masters")                     \
  X(kPendingObjectsRead, "pending objects read from the masters")       \
  X(kCacheEvictions, "objects evicted from a cache")                    \
  X(kCacheErrors, "errors and corruption in a cache")                   \
  X(kObjectsScrubbed, "objects scrubbed")                               \
  X(kRehearsals, "backups restored beside their cluster")               \
  X(kLateBackups, "backups that were older than their hold")            \
  X(kEdekReplaced, "EDEKs re-encrypted")                                \
  X(kTrashEmptied, "trash checkpoints deleted")                         \
  X(kHistoryEvents, "events of a path's history checked")               \
  X(kUndeletes, "deleted trees read from the journal")                  \
  X(kOpenBlocksStored, "open blocks stored by a drain")                 \
  X(kMachinesReplaced, "drained machines replaced")                     \
  X(kServersRejoined, "unused data servers joined other masters")       \
  X(kStagedCommits, "staged files uploaded by a mount")                 \
  X(kMountsIntruded, "files taken from a mount")                        \
  X(kRollingRestarts, "rolling restarts under a writer")                \
  X(kFencedWriters, "writers failed after a forced recovery")           \
  X(kDrills, "block recoveries timed without faults")                   \
  X(kSumsRefused, "corrupt bytes refused")                              \
  X(kWritersReplaced, "writers replaced by another one")                \
  X(kBlocksStored, "blocks stored")                                     \
  X(kBlocksRecovered, "block recoveries ended")                         \
  X(kFencedStreams, "streams that met a later append of their client")  \
  X(kStoresRefused, "blocks of replaced writers refused")               \
  X(kBlocksRead, "blocks read")                                         \
  X(kCapturesRead, "open files read in a snapshot")                     \
  X(kOldLocations, "old locations whose objects are gone")              \
  X(kDeathsWithheld, "garbage that the mirror still needs")             \
  X(kObjectsMoved, "objects that went to another file")                 \
  X(kObjectsRevived, "garbage needed again after a recovery")           \
  X(kOrphans, "objects that no block needs and nobody deletes")         \
  X(kObjectsDeleted, "objects deleted")                                 \
  X(kObjectsChecked, "objects found as expected")                       \
  X(kFencesTaken, "fences taken after a lease")                         \
  X(kFencesHandedOver, "fences handed over")                            \
  X(kEmptyLogsTaken, "fences taken before the first append")            \
  X(kTwoLeaders, "steps of a leader that has lost the fence")           \
  X(kEntriesDropped, "entries that never reached the journal")          \
  X(kCutFromTablestore, "masters cut off from Tablestore")              \
  X(kAllDisksLost, "disks of all masters lost")                         \
  X(kRunsExpired, "old runs given up")                                  \
  X(kReplicasCompared, "states compared with the journal")              \
  X(kMovesToJournal, "clusters that went from raft to ots")             \
  X(kMovesToRaft, "clusters that went from ots to raft")                \
  X(kUpgrades, "masters upgraded")                                      \
  X(kDowngrades, "masters taken back to the last release")              \
  X(kEntriesToOld, "appends from today's version to the last release")  \
  X(kEntriesToNew, "appends from the last release to today's version")  \
  X(kTooOldRefused, "calls refused because a master is too old")        \
  X(kOldEntriesSkipped, "snapshots requested instead of old entries")   \
  X(kSnapshotsAcross, "snapshot messages between the versions")         \
  X(kSlotsSwept, "slots deleted")                                       \
  X(kTablesSwept, "tables and manifests deleted")                       \
  X(kMomentsRead, "retained moments compared")                          \
  X(kClones, "clones loaded")                                           \
  X(kWentBack, "recoveries to an earlier moment")                       \
  X(kSlotsCreatedAgain, "slots created again after their deletion")     \
  X(kUnfitStores, "stores that ignore the condition")                   \
  X(kLastGoodLoaded, "last good positions loaded")                      \
  X(kCallsForwarded, "calls forwarded")                                 \
  X(kImportsChecked, "imports compared with their source")              \
  X(kImportRetries, "import batches sent again")                        \
  X(kMigrationsCompared, "migrations compared with their source")       \
  X(kRepliesCompared, "replies compared with the model")                \
  X(kRepliesAfterWayBack, "replies compared after a way back")

enum class Probe : uint16_t {
#define JFS_SIM_PROBE_ENUM(name, text) name,
  JFS_SIM_PROBES(JFS_SIM_PROBE_ENUM)
#undef JFS_SIM_PROBE_ENUM
      kCount
};
// After those comes one for each knob, which counts how often its limit was reached.
inline constexpr int kProbes = static_cast<int>(Probe::kCount) + std::ssize(kKnobs);
// The list has five parts: for campaigns with the backend raft, with ots, with mixed versions, with
// a mirror in a bucket, and with an operator.
inline constexpr Probe kFirstJournalProbe = Probe::kFencesTaken;
inline constexpr Probe kFirstMixedProbe = Probe::kUpgrades;
inline constexpr Probe kFirstSlotProbe = Probe::kSlotsSwept;
inline constexpr Probe kFirstOperatorProbe = Probe::kCallsForwarded;

inline constexpr std::array<std::string_view, kProbes> kProbeTexts = {
#define JFS_SIM_PROBE_TEXT(name, text) text,
#define JFS_SIM_KNOB_TEXT(name, text, value, unit) "limit on " text,
    JFS_SIM_PROBES(JFS_SIM_PROBE_TEXT) JFS_KNOBS(JFS_SIM_KNOB_TEXT)
#undef JFS_SIM_KNOB_TEXT
#undef JFS_SIM_PROBE_TEXT
};

class Probes {
 public:
  void Hit(Probe probe, uint64_t times = 1) {
    if (times > 0 && count(probe) == 0) first_hits_.push_back(probe);
    counts_[static_cast<size_t>(probe)] += times;
  }
  // Returns the probes that Hit has raised from zero, in that order.
  const std::vector<Probe>& first_hits() const { return first_hits_; }
  uint64_t count(Probe probe) const { return counts_[static_cast<size_t>(probe)]; }
  void Add(const Probes& other) {
    for (size_t i = 0; i < counts_.size(); ++i) counts_[i] += other.counts_[i];
    pairs_.insert(other.pairs_.begin(), other.pairs_.end());
    overlaps_.insert(other.overlaps_.begin(), other.overlaps_.end());
  }
  // The pairs of an operator's procedures that have followed each other, by name.
  void HitPair(std::string pair) { pairs_.insert(std::move(pair)); }
  const std::set<std::string>& pairs() const { return pairs_; }
  // The names of procedures, each with that of a fault that has struck during it.
  struct Overlap {
    std::string activity, fault;
    std::string mirror;  // the kind that the run has
    friend auto operator<=>(const Overlap&, const Overlap&) = default;
  };
  void HitOverlap(Overlap overlap) { overlaps_.insert(std::move(overlap)); }
  const std::set<Overlap>& overlaps() const { return overlaps_; }
  std::array<uint64_t, kProbes>& counts() { return counts_; }
  const std::array<uint64_t, kProbes>& counts() const { return counts_; }

 private:
  std::array<uint64_t, kProbes> counts_{};
  std::vector<Probe> first_hits_;
  std::set<std::string> pairs_;
  std::set<Overlap> overlaps_;
};

}  // namespace jfs::sim

#endif  // SIM_WORLD_PROBES_H_
