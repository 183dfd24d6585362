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
enum class PlantedBug : uint8_t {
  kR01VoteNotDurable,           // a vote is sent before it is on disk
  kR02VoteForgotten,            // a node that steps down within a term forgets its vote
  kR03CommitOldTerm,            // an older term's entry is committed by counting copies
  kR04IndexBeforeTerm,          // to find the newer log, the index is compared before the term
  kR05VoteCountedTwice,         // replies are counted, not voters
  kR06PreVoteLeaks,             // a granted pre-vote counts as a vote
  kR07UnpersistedTail,          // nodes campaign and vote with entries that are not yet on disk
  kR08CommitPastMatch,          // a follower commits entries that it has not compared
  kR09HeartbeatCommit,          // a heartbeat's commit index is not limited by min(match)
  kR10SuffixKept,               // conflicting entries after those in the message are kept
  kR11TruncateWithoutConflict,  // the log is cut after the previous entry without a conflict
  kR12PrevCheckSkipped,         // the previous entry is not compared if it is the last one
  kR13WrongMatch,               // a success reply names the follower's own last index
  kR14OwnLogCommits,            // the leader's own last index counts as that of the majority
  kR15AckBeforeSync,            // entries are acknowledged when queued, not when durable
  kR23ReadBeforeOwnTerm,        // reads are served before an entry of the own term is committed
  kR24BeginningIgnored,         // masters without the cluster's first entries elect each other
  kR25OldCopyCounts,            // a master goes on with an old copy of its disk as if it were new
  kR26LateAnswersCount,         // answers to messages of an earlier term count in the new one
  kR27SnapshotForTheSilent,     // a leader sends a snapshot to a follower that does not answer
  kR28QueueIsSlow,              // a disk with a long queue counts as hung, although it writes
  kR29LogNotKept,               // a leader drops entries that an answering follower still needs
  kR30LowDisksCounted,          // disks count as low when a majority is, whoever else is down
  kR31NoRestAfterSnapshot,      // a snapshot that failed is tried again at once
  kR32FlushCoversLaterWrites,   // entries applied during a flush count as flushed
  kR33SnapshotFailureUntold,    // Raft does not hear that a snapshot has failed
  kR34MemoryOutlivesSnapshot,   // the tree in memory is kept after a snapshot
  kR35CorruptLogVotes,          // a master votes although its log has lost entries
  kR36LogStaysBehindState,      // a log that is behind the state is not restarted
  kR37OldMembersInState,        // a rescued state still names the old members
  kR38RestoreRepeatsIds,        // two restores give out the same ids
  kR39SingleServerChange,       // a change of one voter needs no joint quorum and no own commit
  kR40PendingChangeIgnored,     // until a change is committed, only the old voters count
  kR41RepliesTeachNoCommit,     // a candidate does not learn from replies what is committed
  kR42LeaderRemovesItself,      // a leader gives up its vote without a leadership transfer
  kR43LearnerCounts,            // learners are part of the quorum
  kR44RemovedMasterCampaigns,   // a master that has lost its vote stands for election
  kR45LearnerDoesNotVote,       // a master that does not know of its promotion grants no vote
  kN01RenameCycle,              // rename does not check whether the target is below the source
  kN02RetryAppliedTwice,        // a retried call is executed again
  kN03RenameMiscounts,          // a rename that replaces a target leaves wrong counts
  kN04QuotaOffByOne,            // a quota refuses the last name and the last byte that it allows
  kN05NearestQuotaOnly,         // only the nearest quota above a path is checked
  kN06RenameChargesTwice,       // a rename is also charged to the directories above both paths
  kN07RestNotGivenBack,         // the last block of a completed file still counts as a full one
  kN08ReplicationKeepsCharge,   // space is still counted with the old replication
  kN09LeaseOutlivesFiles,       // a lease goes on although its files are only waiting for removal
  kN10ReleaseIgnoresIdentity,   // a release ends whichever lease its holder has now
  kN11VerdictTrusted,           // a decision about one lease takes a file away from another
  kN12RenewAfterProposal,       // a lease is renewed while its release is under way
  kN13LeasesNotBegun,           // a new leader does not treat all leases as just renewed
  kN14OverwriteLeavesLease,     // a file that is overwritten stays open
  kN15DeleteLeavesLease,        // open files of a deleted subtree stay open
  kN16TruncateKeepsBlocks,      // rows of blocks after the new end stay
  kN17ConcatOrder,              // concat joins its sources in reverse order
  kN18ConcatMiscounts,          // sources of a concat are still counted where they were
  kN19AclMaskIgnored,           // a named ACL entry is applied without the mask
  kN20AclFallsThrough,          // if an ACL entry refuses, the rights of "others" still decide
  kN21UnmaskedIgnored,          // below a default ACL a directory gets the mode after the umask
  kN22XAttrsOfReplaced,         // if a rename replaces a file, that file's xattrs stay
  kN23XAttrCountDrifts,         // replacing an attribute counts as adding one
  kN24RefusedUncounted,         // a refused call that changed something gets no position
  kN25SafeModeInMemory,         // safe mode is kept in memory only
  kN26AppendNotRemembered,      // a retried append is executed again
  kN27LeaseByOwnTimeout,        // the leader's lease lasts as long as its own election timeout
  kN28DeletionsRefused,         // while disks are low, deletions are refused, too
  kN29CorruptionEndsMaster,     // a master whose state is corrupt ends, also if others could help
  kN30OwnClockDecides,          // files get the time of the leader's clock, however wrong it is
  kN31FarTotalsNotWritten,      // totals reach the disk only for two levels above a change
  kN32DeletedLoadedAsLive,      // a deleted directory that is read again is linked to its parent
  kN33OpenFileNotPinned,        // the directory of an open file is evicted
  kA01CheckpointBeforeApply,    // the checkpoint moves when rows are sent, not when they arrive
  kA02UnknownAppendCounts,      // an append with an unknown result counts as done
  kA03RetryFindsNothing,        // rows that failed are forgotten instead of sent again
  kA04PartialBatchIgnored,      // only the answer to a whole batch is checked, not its rows
  kA05AppliesReordered,         // a failed row is sent again after a newer row with the same key
  kA06LateApplyWins,            // rows are written even if the existing row is newer
  kA07SealsLivingWriter,        // a recovery seals an open mirror at once
  kA08SealUnconditional,        // a seal overwrites what was appended after the fence was read
  kA09DeletesNotLoaded,         // rows that the journal deletes are loaded all the same
  kA10JournalNotLoaded,         // only the data table is loaded, not the journal
  kA11CursorRowSkipped,         // a load that continues skips the row at which it should begin
  kA12BackfillEndsEarly,        // a backfill is complete before the journal has what it copied
  kA13NoTombstoneInBackfill,    // a row that was copied, and is deleted then, stays in the mirror
  kA14LateAnswersLeave,         // answers that wait for the mirror leave when it is late
  kA15ReadsDoNotWait,           // reads by lease do not wait for the mirror
  kA16TrimOneTooMany,           // the run after the checkpoint is deleted, too
  kA17SweepInBackfill,          // tombstones are removed during a backfill
  kA18OldCopyGoesFirst,         // the old copy goes before the new one is complete
  kA19EmptyPageEndsLoad,        // an empty page counts as the end of the table
  kA20BackfillCursorAhead,      // a backfill notes what it has read, not written
  kA21FailedSealCounts,         // a seal that has failed counts as written
  kA22LeaseIdsBeginAgain,       // a recovery forgets the next id of a lease
  kA23ResumeSkipsJournal,       // a backfill that goes on skips unfolded runs
  kA24ShortPageEndsRange,       // a page that ends early counts as the whole range asked for
  kD01PurgeByApplied,           // objects are deleted that the mirror still needs
  kD02AckBeforeStored,          // the end of a block is acknowledged before the block is stored
  kD03CopyDroppedEarly,         // the second server drops its copy before the block is stored
  kD04StoreListedLast,          // the search for orphans lists the store after asking the masters
  kD05StampReused,              // an append stores its object under the block's own stamp
  kD06BytesTwice,               // bytes that a writer sends again are written a second time
  kD07RecoveryTakesOldCopy,     // a recovery stores a copy that an earlier writer has left
  kD08SyncMarkIgnored,          // after a power cut, synced bytes of the last chunk are not found
  kD09AckBeforeSync,            // bytes are acknowledged before they are durable
  kD10LateStoreWins,            // a writer that was replaced can still store its block
  kD11DeathNotNoted,            // nothing notes that the object of a removed block is useless
  kD12DeletedAtOnce,            // objects are deleted while readers may still use them
  kD13ForgottenTooSoon,         // an object is forgotten although it was perhaps not deleted
  kD14VolumeRenamed,            // after a recovery, a volume gets a new id
  kD15OneAckIsEnough,           // bytes are acknowledged before the second server has them
  kD16CutSumKept,               // the last chunk of a cut block still has its old checksum
  kD17AbsentNotAwaited,         // a recovery does not wait for the servers that have the bytes
  kD18SumsNotChecked,           // nobody compares bytes with the checksums that come with them
  kD19DeadNotUsed,              // the search for orphans does not know of dead objects
  kD20OpenNotUsed,              // nor of blocks that are being written
  kD21CutBytesComeBack,         // truncated bytes come back after an append
  kD22ConcatBuriesBlocks,       // objects that a concat has moved are deleted
  kD23FailedUploadCounts,       // an upload that has failed counts as stored
  kD24ReplacedObjectStays,      // an object that an append replaces is never deleted
  kD25FirstPageOfUsed,          // the search for orphans reads only one page
  kD26RecoveryKeepsOldLength,   // a recovery cuts a block to the masters' length
  kD27EmptyServerAskedAgain,    // a server without a copy stalls a recovery
  kD28FailureDropsCopy,         // a block that cannot be stored loses its copy
  kD29ReplicaNotVerified,       // a replica is stored without a check of its checksums
  kD30RestartedReplicaWins,     // a recovery takes a restarted replica without asking the others
  kD31AppendKeepsStamp,         // an append keeps the generation stamp, so old replicas look new
  kD32ClusterNotChecked,        // a data server works for masters of another cluster
  kD33HoldIgnored,              // objects that a backup needs are deleted
  kD34OnlyFirstLineageDeletes,  // a restored cluster never deletes anything
  kD35RefusedObjectStays,       // the object of a refused block is never deleted
  kD36LateReplicaRemoved,       // a replica that a forced recovery missed is removed
  kD37GuestDeletesOlder,        // a restored cluster deletes objects that it does not own
  kD38CopyVisibleEarly,         // readers see an append's replica before it has its bytes
  kD39LengthWithoutReplica,     // a restarted server without a replica gives a length
  kD40RestartedReplicaVisible,  // a replica that was found at a start gives its length
  kD41NextServerBlamed,         // a pipeline always blames the second server
  kD42RecoveryAwaitsDead,       // a recovery waits for a dead server although another suffices
  kD43DeletesInSafeMode,        // objects are deleted in safe mode
  kD44ReaderNotRedirected,      // a reader fails when an append has replaced its object
  kD45FanOutStoresAll,          // each server of a fan-out writer stores an object
  kD46RecoveryDoesNotFence,     // a writer can begin a block after its recovery has found nothing
  kD47BackupBeforeHold,         // a backup that is older than its hold counts as held
  kD48CacheNotVerified,         // bytes from the cache are not compared with their checksums
  kD49CacheIgnoresStamp,        // the cache serves another object of the same block
  kJ01AnswerBeforeAppend,       // a write is answered before the journal has it
  kJ02ReadsIgnoreLease,         // a leader answers reads after its lease has ended
  kJ03FenceNotTaken,            // a master begins to lead without a new revision of the fence
  kJ04FollowerSkipsRow,         // a follower leaves out a changed row
  kJ05RenewedFenceTaken,        // a master takes a fence that has changed since it waited
  kJ06LookRenewsLease,          // to read the fence counts as a renewal of the lease
  kJ07PlaceNotDerived,          // a loaded state lacks the place of a file that was changed lately
  kJ08DiskAheadOfJournal,       // a leader writes changes to its disk before the journal has them
  kJ09LogBeforeApply,         // a recovered mirror becomes a log before its data table is complete
  kJ10HalfLoadedStateUsed,    // a state that is half loaded is used after a start
  kJ11LoadOverOldState,       // a state is loaded on top of the old one
  kJ12GapNeverBridged,        // a follower that is too far behind never loads
  kJ13LeaseFromAnswer,        // a lease counts from the answer, not the request
  kJ14LoadDropsDeletions,     // deletions are left out while a state is loaded
  kJ15ErrorEndsTablePart,     // a failed read counts as the end of the rows
  kJ16RivalFenceCountsAsOwn,  // another leader's fence counts as the own change
  kF01FollowerDoesNotWait,    // a follower answers before it has what the client has seen
  kF02FollowerWaitsForEver,   // a follower that stays behind never sends the client on
  kF03FollowerIgnoresMirror,  // a follower answers although answers must wait for the mirror
  kS01ExpiredTokenWorks,      // a delegation token is taken after its time
  kS02TokenOutlivesLineage,   // a cluster that begins with an old state takes its tokens
  kS03ProxyIgnoresGroups,     // a proxy user may act for users outside its groups
  kS04RenewalPassesEnd,       // a renewal keeps a token beyond its last day
  kS05CancelInMemory,         // a cancelled token comes back with the next start
  kU01NewCallsInUpgrade,      // a leader takes calls that an old master cannot apply
  kU02BackfillInUpgrade,      // a leader begins a backfill that an old master does not know
  kB01PartsNotVerified,       // parts are joined without a look at their checksum
  kB02AbortAfterCompletion,   // an upload is aborted although it may have become an object
  kB03LateErrorIgnored,       // a completion with status 200 counts as a success
  kB04BatchCountsAsDeleted,   // an object that the answer to a batch leaves out counts as deleted
  kB05WholeObjectAsRange,     // the answer of a store that ignores ranges counts as the range
  kB06CopiedPartTrusted,      // a part that the store has copied is not compared with the replica
  kM01TrashClockCheckedOnce,  // a clock that is set back during a round names the checkpoint
  kM02TrashIgnoresAge,        // a checkpoint is deleted after one round
  kM03AttributesBeforeContents,  // an import sets a directory's times before its files exist
  kM04DroppedCountsAsDone,       // operations behind a refused one are answered, but not executed
  kM05HistoryTrustsNewerRow,     // a row that has changed during the scan counts as the old one
  kM06UndeleteBeforeLastStep,    // a deleted tree is read before the masters have removed all of it
  kO01FirstSlotSwept,            // a writer's first slot is deleted like any other
  kO02FirstSlotNotListed,        // a first slot counts without a look at the newest one
  kO03OwnSlotIsRival,            // a slot that exists already counts as another writer's
  kO04RivalSlotIsOwn,            // a slot that exists already counts as the own one
  kO05FailedCreateCounts,        // a table counts as stored after "send it again"
  kO06ManifestBeforeTables,      // a slot names a manifest whose tables are still under way
  kO07CheckpointBeforeJournal,   // a checkpoint is used before the journal has what it has read
  kO08ReplayFromLastRead,        // the journal of a checkpoint begins where it ends
  kO09DeletionMarksNothing,      // a deleted row does not make its table dirty
  kO10MarksForgotten,            // a new leader takes all tables for clean
  kO11SharedTableSwept,          // old tables are deleted although a retained manifest names them
  kO12ContentsFollowLast,        // objects are deleted that retained positions need
  kO13GoingBackReusesLineage,    // a cluster that goes back continues the old position's lineage
  kO14ProbeWithoutRace,          // the probe only creates a name twice
  kO15FloorByOneClock,           // retention ends by the leader's clock alone
  kO16FloorInAbandonedBranch,    // the floor rises into slots that a cluster has gone back from
  kCanary,                       // fails on purpose, to show that failures are reported
  kCount,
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
