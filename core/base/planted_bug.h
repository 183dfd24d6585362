#ifndef CORE_BASE_PLANTED_BUG_H_
#define CORE_BASE_PLANTED_BUG_H_

#include <cstdint>

namespace jfs {

// A planted bug is a known mistake that we switch on to test our tests. `nssim mutants` plants one
// after the other, and counts the CPU seconds until the simulator notices.
// docs/internals/simulator/planted-bugs.md describes each bug under its number (R, N, A, D, J, F,
// S, U, B, M or O).
//
// The code that drives a state machine gives it its own PlantedBugs. They are never global, because
// one process can run several simulations. `--config=release` (JFS_RELEASE) compiles all of them
// out.
#define JFS_PLANTED_BUGS(X)                                                                       \
  X(kR01VoteNotDurable, "a vote is sent before it is on disk")                                    \
  X(kR02VoteForgotten, "a node that steps down within a term forgets its vote")                   \
  X(kR03CommitOldTerm, "an older term's entry is committed by counting copies")                   \
  X(kR09HeartbeatCommit, "a heartbeat's commit index is not limited by min(match)")               \
  X(kR10SuffixKept, "conflicting entries after those in the message are kept")                    \
  X(kR14OwnLogCommits, "the leader's own last index counts as that of the majority")              \
  X(kR15AckBeforeSync, "entries are acknowledged when queued, not when durable")                  \
  X(kR23ReadBeforeOwnTerm, "reads are served before an entry of the own term is committed")       \
  X(kR24BeginningIgnored, "masters without the cluster's first entries elect each other")         \
  X(kR25OldCopyCounts, "a master goes on with an old copy of its disk as if it were new")         \
  X(kR27SnapshotForTheSilent, "a leader sends a snapshot to a follower that does not answer")     \
  X(kR28QueueIsSlow, "a disk with a long queue counts as hung, although it writes")               \
  X(kR29LogNotKept, "a leader drops entries that an answering follower still needs")              \
  X(kR30LowDisksCounted, "disks count as low when a majority is, whoever else is down")           \
  X(kR31NoRestAfterSnapshot, "a snapshot that failed is tried again at once")                     \
  X(kR32FlushCoversLaterWrites, "entries applied during a flush count as flushed")                \
  X(kR33SnapshotFailureUntold, "Raft does not hear that a snapshot has failed")                   \
  X(kR34MemoryOutlivesSnapshot, "the tree in memory is kept after a snapshot")                    \
  X(kR35CorruptLogVotes, "a master votes although its log has lost entries")                      \
  X(kR36LogStaysBehindState, "a log that is behind the state is not restarted")                   \
  X(kR37OldMembersInState, "a rescued state still names the old members")                         \
  X(kR38RestoreRepeatsIds, "two restores give out the same ids")                                  \
  X(kR41RepliesTeachNoCommit, "a candidate does not learn from replies what is committed")        \
  X(kR42LeaderRemovesItself, "a leader gives up its vote without a leadership transfer")          \
  X(kN01RenameCycle, "rename does not check whether the target is below the source")              \
  X(kN02RetryAppliedTwice, "a retried call is executed again")                                    \
  X(kN03RenameMiscounts, "a rename that replaces a target leaves wrong counts")                   \
  X(kN11VerdictTrusted, "a decision about one lease takes a file away from another")              \
  X(kN12RenewAfterProposal, "a lease is renewed while its release is under way")                  \
  X(kN13LeasesNotBegun, "a new leader does not treat all leases as just renewed")                 \
  X(kN17ConcatOrder, "concat joins its sources in reverse order")                                 \
  X(kN21UnmaskedIgnored, "below a default ACL a directory gets the mode after the umask")         \
  X(kN40SnapshotLosesObject, "an object becomes garbage although a snapshot has it")              \
  X(kN41MoveLeavesSnapshots, "a moved inode forgets the snapshots of its old place")              \
  X(kN42GapUnreported, "a reader of events is not told that some were dropped")                   \
  X(kN43StaleCopyAdopted, "a migration adopts bytes that were read before a truncation")          \
  X(kN44CutoverNotFenced, "an abandoned cutover can still finish the migration")                  \
  X(kN45TwoCutovers, "a cutover can begin while another one takes the source out of safe mode")   \
  X(kN27LeaseByOwnTimeout, "the leader's lease lasts as long as its own election timeout")        \
  X(kN30OwnClockDecides, "files get the time of the leader's clock, however wrong it is")         \
  X(kA01CheckpointBeforeApply, "the checkpoint moves when rows are sent, not when they arrive")   \
  X(kA07SealsLivingWriter, "a recovery seals an open mirror at once")                             \
  X(kA08SealUnconditional, "a seal overwrites what was appended after the fence was read")        \
  X(kA09DeletesNotLoaded, "rows that the journal deletes are loaded all the same")                \
  X(kA10JournalNotLoaded, "only the data table is loaded, not the journal")                       \
  X(kA13NoTombstoneInBackfill, "a row that was copied, and is deleted then, stays in the mirror") \
  X(kA14LateAnswersLeave, "answers that wait for the mirror leave when it is late")               \
  X(kA17SweepInBackfill, "tombstones are removed during a backfill")                              \
  X(kA19EmptyPageEndsLoad, "an empty page counts as the end of the table")                        \
  X(kA24ShortPageEndsRange, "a page that ends early counts as the whole range asked for")         \
  X(kD01PurgeByApplied, "objects are deleted that the mirror still needs")                        \
  X(kD02AckBeforeStored, "the end of a block is acknowledged before the block is stored")         \
  X(kD07RecoveryTakesOldCopy, "a recovery stores a copy that an earlier writer has left")         \
  X(kD08SyncMarkIgnored, "after a power cut, synced bytes of the last chunk are not found")       \
  X(kD10LateStoreWins, "a writer that was replaced can still store its block")                    \
  X(kD11DeathNotNoted, "nothing notes that the object of a removed block is useless")             \
  X(kD12DeletedAtOnce, "objects are deleted while readers may still use them")                    \
  X(kD13ForgottenTooSoon, "an object is forgotten although it was perhaps not deleted")           \
  X(kD14VolumeRenamed, "after a recovery, a volume gets a new id")                                \
  X(kD16CutSumKept, "the last chunk of a cut block still has its old checksum")                   \
  X(kD19DeadNotUsed, "the search for orphans does not know of dead objects")                      \
  X(kD21CutBytesComeBack, "truncated bytes come back after an append")                            \
  X(kD22ConcatBuriesBlocks, "objects that a concat has moved are deleted")                        \
  X(kD25FirstPageOfUsed, "the search for orphans reads only one page")                            \
  X(kD28FailureDropsCopy, "a block that cannot be stored loses its copy")                         \
  X(kD30RestartedReplicaWins, "a recovery takes a restarted replica without asking the others")   \
  X(kD31AppendKeepsStamp, "an append keeps the generation stamp, so old replicas look new")       \
  X(kD32ClusterNotChecked, "a data server works for masters of another cluster")                  \
  X(kD33HoldIgnored, "objects that a backup needs are deleted")                                   \
  X(kD34OnlyFirstLineageDeletes, "a restored cluster never deletes anything")                     \
  X(kD37GuestDeletesOlder, "a restored cluster deletes objects that it does not own")             \
  X(kD40RestartedReplicaVisible, "a replica that was found at a start gives its length")          \
  X(kD41NextServerBlamed, "a pipeline always blames the second server")                           \
  X(kD42RecoveryAwaitsDead, "a recovery waits for a dead server although another suffices")       \
  X(kD43DeletesInSafeMode, "objects are deleted in safe mode")                                    \
  X(kD45FanOutStoresAll, "each server of a fan-out writer stores an object")                      \
  X(kD47BackupBeforeHold, "a backup that is older than its hold counts as held")                  \
  X(kD49CacheIgnoresStamp, "the cache serves another object of the same block")                   \
  X(kD60CaptureNotStored, "the bytes of an open file in a snapshot stay on the data servers")     \
  X(kJ01AnswerBeforeAppend, "a write is answered before the journal has it")                      \
  X(kJ03FenceNotTaken, "a master begins to lead without a new revision of the fence")             \
  X(kJ04FollowerSkipsRow, "a follower leaves out a changed row")                                  \
  X(kJ09LogBeforeApply, "a recovered mirror becomes a log before its data table is complete")     \
  X(kJ16RivalFenceCountsAsOwn, "another leader's fence counts as the own change")                 \
  X(kF01FollowerDoesNotWait, "a follower answers before it has what the client has seen")         \
  X(kF02FollowerWaitsForEver, "a follower that stays behind never sends the client on")           \
  X(kS02TokenOutlivesLineage, "a cluster that begins with an old state takes its tokens")         \
  X(kS03ProxyIgnoresGroups, "a proxy user may act for users outside its groups")                  \
  X(kU01NewCallsInUpgrade, "a leader takes calls that an old master cannot apply")                \
  X(kB01PartsNotVerified, "parts are joined without a look at their checksum")                    \
  X(kM01TrashClockCheckedOnce, "a clock that is set back during a round names the checkpoint")    \
  X(kM02TrashIgnoresAge, "a checkpoint is deleted after one round")                               \
  X(kM03AttributesBeforeContents, "an import sets a directory's times before its files exist")    \
  X(kM04DroppedCountsAsDone, "operations behind a refused one are answered, but not executed")    \
  X(kM05HistoryTrustsNewerRow, "a row that has changed during the scan counts as the old one")    \
  X(kM06UndeleteBeforeLastStep, "a deleted tree is read before it is complete")                   \
  X(kM07LastEdekUsedAgain, "the last EDEK of a pool is used until the KMS sends more")            \
  X(kM08ResponseNotMatched, "re-encrypted EDEKs are taken in the order of the response")          \
  X(kO15FloorByOneClock, "retention ends by the leader's clock alone")                            \
  X(kCanary, "fails on purpose, to show that failures are reported")

enum class PlantedBug : uint8_t {
#define JFS_ENUMERATOR(name, description) name,
  JFS_PLANTED_BUGS(JFS_ENUMERATOR) kCount
#undef JFS_ENUMERATOR
};

// At most one planted bug. Two would hide each other.
class PlantedBugs {
 public:
  constexpr PlantedBugs() = default;
  constexpr explicit PlantedBugs(PlantedBug only) : only_(only) {}

  constexpr bool Has([[maybe_unused]] PlantedBug m) const {
#ifdef JFS_RELEASE
    return false;
#else
    return only_ == m;
#endif
  }

 private:
  PlantedBug only_ = PlantedBug::kCount;  // kCount: none
};

}  // namespace jfs

#endif  // CORE_BASE_PLANTED_BUG_H_
