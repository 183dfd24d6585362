#include "sim/campaign/mutants.h"

#include <algorithm>
#include <map>
#include <ostream>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"

#include "core/base/codec.h"
#include "sim/campaign/fork_pool.h"

namespace jfs::sim {
namespace {

using F = FaultKind;

// The bases are so far apart that they share no seeds.
constexpr uint64_t kBaseDistance = 1'000'000;

// All faults that make a message late, lost or duplicated.
#define JFS_SIM_NETWORK_FAULTS                                                                \
  F::kNetDrop, F::kNetReset, F::kNetDuplicate, F::kNetReorder, F::kNetClog, F::kNetPartition, \
      F::kNetHalfOpen, F::kNetCorrupt
// All faults that keep a living leader from the fence in Tablestore.
#define JFS_SIM_LATE_RENEWALS                                                                     \
  F::kPause, F::kNetPartition, F::kTablestoreOutage, F::kTablestoreThrottle, F::kTablestoreError, \
      F::kTablestoreLate, F::kTablestoreLost, F::kTablestorePartial
// All faults that make a process lose what was not durable.
#define JFS_SIM_CRASHES \
  F::kCrash, F::kSendCrash, F::kInstallCrash, F::kDiskError, F::kDiskFull, F::kDrain

const std::vector<Mutant>& AllMutants() {
  static const std::vector<Mutant>& mutants = *new std::vector<Mutant>{
      {PlantedBug::kR01VoteNotDurable,
       "R01",
       "vote is sent before it is durable",
       {JFS_SIM_CRASHES, F::kLyingSync, F::kMisdirect, F::kRot, F::kLostRename, F::kDiskLost}},
      {PlantedBug::kR02VoteForgotten,
       "R02",
       "vote forgotten within a term",
       {JFS_SIM_NETWORK_FAULTS, F::kPause, F::kDiskSlow, F::kDiskHang}},
      {PlantedBug::kR03CommitOldTerm,
       "R03",
       "old entry is committed by counting copies",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kDiskSlow, F::kDiskHang,
        F::kTransfer}},
      {PlantedBug::kR04IndexBeforeTerm,
       "R04",
       "up-to-date check compares index before term",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kDiskSlow, F::kDiskHang,
        F::kTransfer}},
      {PlantedBug::kR05VoteCountedTwice,
       "R05",
       "replies are counted instead of voters",
       {F::kNetDuplicate, F::kNetReset, F::kNetReorder}},
      {PlantedBug::kR06PreVoteLeaks,
       "R06",
       "pre-vote counts as a vote",
       {JFS_SIM_NETWORK_FAULTS, F::kPause}},
      {PlantedBug::kR07UnpersistedTail,
       "R07",
       "entries count in elections before they are durable",
       {JFS_SIM_CRASHES, F::kDiskSlow, F::kDiskHang}},
      {PlantedBug::kR08CommitPastMatch,
       "R08",
       "follower commits more than it has compared",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kTransfer}},
      {PlantedBug::kR09HeartbeatCommit,
       "R09",
       "heartbeat makes a follower commit too much",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kTransfer}},
      {PlantedBug::kR10SuffixKept,
       "R10",
       "conflicting entries at the end are kept",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kTransfer}},
      {PlantedBug::kR11TruncateWithoutConflict,
       "R11",
       "log is cut although nothing conflicts",
       {F::kNetDuplicate, F::kNetReorder, F::kNetDrop, F::kNetReset}},
      {PlantedBug::kR12PrevCheckSkipped,
       "R12",
       "previous entry is not compared",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kDiskLost}},
      {PlantedBug::kR13WrongMatch,
       "R13",
       "follower reports its own last index",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause}},
      {PlantedBug::kR14OwnLogCommits,
       "R14",
       "leader takes its last index for the majority's",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kDiskSlow, F::kDiskHang}},
      {PlantedBug::kR15AckBeforeSync,
       "R15",
       "acknowledged when queued",
       {JFS_SIM_CRASHES, F::kLyingSync, F::kMisdirect, F::kRot, F::kLostRename, F::kDiskLost}},
      {PlantedBug::kR23ReadBeforeOwnTerm,
       "R23",
       "read before the new leader has committed",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kTransfer, F::kDiskSlow,
        F::kDiskHang}},
      {PlantedBug::kR24BeginningIgnored,
       "R24",
       "masters without the first entries elect each other",
       {F::kLastDisk}},
      {PlantedBug::kR25OldCopyCounts,
       "R25",
       "an old copy of a disk counts like the disk",
       {F::kOldCopy}},
      {PlantedBug::kR26LateAnswersCount,
       "R26",
       "late answers count in a newer term",
       {JFS_SIM_NETWORK_FAULTS, F::kPause}},
      {PlantedBug::kR27SnapshotForTheSilent, "R27", "a silent follower gets a snapshot", {}},
      {PlantedBug::kR28QueueIsSlow, "R28", "a long queue is a hung disk", {F::kDiskSlow}},
      {PlantedBug::kR29LogNotKept, "R29", "log dropped that a follower needs", {}},
      {PlantedBug::kR30LowDisksCounted,
       "R30",
       "low disks counted without those down",
       {F::kDiskFull}},
      {PlantedBug::kR31NoRestAfterSnapshot,
       "R31",
       "a failed snapshot is tried again at once",
       {F::kDiskFull, F::kStagedCorrupt, F::kStateRot}},
      {PlantedBug::kR32FlushCoversLaterWrites,
       "R32",
       "entries applied during a flush count as flushed",
       {}},
      {PlantedBug::kR33SnapshotFailureUntold,
       "R33",
       "Raft does not hear that a snapshot has failed",
       {}},
      {PlantedBug::kR34MemoryOutlivesSnapshot,
       "R34",
       "the tree in memory is kept after a snapshot",
       {}},
      {PlantedBug::kR35DamagedLogVotes,
       "R35",
       "a master votes although its log has lost entries",
       {}},
      {PlantedBug::kR36LogStaysBehindState,
       "R36",
       "a log that is behind the state is not restarted",
       {}},
      {PlantedBug::kR37OldMembersInState, "R37", "a rescued state still names the old members", {}},
      {PlantedBug::kR38RestoreRepeatsIds, "R38", "two restores give out the same ids", {}},
      {PlantedBug::kN01RenameCycle, "N01", "rename under itself", {}},
      {PlantedBug::kN02RetryAppliedTwice,
       "N02",
       "a retry is executed again",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kTransfer, F::kDiskSlow,
        F::kDiskHang}},
      {PlantedBug::kN03RenameMiscounts, "N03", "rename over a target miscounts", {}},
      {PlantedBug::kN04QuotaOffByOne, "N04", "quota refuses the last name and byte", {}},
      {PlantedBug::kN05NearestQuotaOnly, "N05", "only the nearest quota is looked at", {}},
      {PlantedBug::kN06RenameChargesTwice, "N06", "rename charged to what both have in common", {}},
      {PlantedBug::kN07RestNotGivenBack,
       "N07",
       "complete keeps the last block charged as full",
       {}},
      {PlantedBug::kN08ReplicationKeepsCharge, "N08", "space counted with the old replication", {}},
      {PlantedBug::kN09LeaseOutlivesFiles, "N09", "lease lives on with unlinked files", {}},
      {PlantedBug::kN10ReleaseIgnoresIdentity,
       "N10",
       "release ends the holder's present lease",
       {}},
      {PlantedBug::kN11VerdictTrusted, "N11", "decision about one lease ends another one", {}},
      {PlantedBug::kN12RenewAfterProposal,
       "N12",
       "renewal acknowledged during the release",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kTransfer, F::kDiskSlow,
        F::kDiskHang}},
      {PlantedBug::kN13LeasesNotBegun,
       "N13",
       "new leader treats leases as expired",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kTransfer, F::kDiskSlow,
        F::kDiskHang}},
      {PlantedBug::kN14OverwriteLeavesLease, "N14", "overwritten file stays open", {}},
      {PlantedBug::kN15DeleteLeavesLease, "N15", "files of a deleted subtree stay open", {}},
      {PlantedBug::kN16TruncateKeepsBlocks, "N16", "block rows after the new end stay", {}},
      {PlantedBug::kN17ConcatOrder, "N17", "sources joined in reverse", {}},
      {PlantedBug::kN18ConcatMiscounts, "N18", "sources of a concat stay counted", {}},
      {PlantedBug::kN19AclMaskIgnored, "N19", "named ACL entries apply without the mask", {}},
      {PlantedBug::kN20AclFallsThrough, "N20", "others decide after an ACL entry has refused", {}},
      {PlantedBug::kN21UnmaskedIgnored, "N21", "default ACL gets the mode after the umask", {}},
      {PlantedBug::kN22XAttrsOfReplaced, "N22", "attributes of a replaced file stay", {}},
      {PlantedBug::kN23XAttrCountDrifts, "N23", "replaced attribute counted as added", {}},
      {PlantedBug::kN24RefusedUncounted, "N24", "refused call with a change gets no position", {}},
      {PlantedBug::kN25SafeModeInMemory,
       "N25",
       "safe mode is kept in memory only",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kLyingSync, F::kMisdirect, F::kRot,
        F::kLostRename, F::kDiskLost, F::kDiskSlow, F::kDiskHang}},
      {PlantedBug::kN26AppendNotRemembered,
       "N26",
       "a retried append is executed again",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kTransfer, F::kDiskSlow,
        F::kDiskHang}},
      {PlantedBug::kN27LeaseByOwnTimeout,
       "N27",
       "lease lasts as long as the own election timeout",
       {JFS_SIM_NETWORK_FAULTS, F::kPause}},
      {PlantedBug::kN28DeletionsRefused,
       "N28",
       "deletions refused while disks are low",
       {F::kDiskFull}},
      {PlantedBug::kN29DamageEndsMaster, "N29", "a damaged state ends the master", {F::kStateRot}},
      {PlantedBug::kN30OwnClockDecides, "N30", "the leader's own clock decides", {F::kClockStep}},
      {PlantedBug::kA01CheckpointBeforeFold,
       "A01",
       "checkpoint moves before rows have arrived",
       {}},
      {PlantedBug::kA02UnknownAppendCounts,
       "A02",
       "an append with an unknown result counts as done",
       {F::kTablestoreLate, F::kTablestoreLost, F::kTablestoreError, F::kTablestoreOutage}},
      {PlantedBug::kA03RetryFindsNothing,
       "A03",
       "failed rows are not sent again",
       {F::kTablestorePartial, F::kTablestoreThrottle, F::kTablestoreError, F::kTablestoreOutage,
        F::kTablestoreLate, F::kTablestoreLost}},
      {PlantedBug::kA04PartialBatchIgnored,
       "A04",
       "results of a batch's rows ignored",
       {F::kTablestorePartial}},
      {PlantedBug::kA05FoldsReordered,
       "A05",
       "a failed row is sent again after a newer one",
       {F::kTablestorePartial, F::kTablestoreLate, F::kTablestoreError, F::kTablestoreLost}},
      {PlantedBug::kA06LateFoldWins,
       "A06",
       "a late row replaces a newer one",
       {F::kTablestoreLate, F::kTablestorePartial, F::kTablestoreLost, F::kTablestoreError}},
      {PlantedBug::kA07SealsLivingWriter, "A07", "a living writer's mirror is sealed", {}},
      {PlantedBug::kA08SealUnconditional, "A08", "a seal overwrites an append", {}},
      {PlantedBug::kA09DeletesNotLoaded, "A09", "deletions in the journal not loaded", {}},
      {PlantedBug::kA10JournalNotLoaded, "A10", "the journal is not loaded", {}},
      {PlantedBug::kA11CursorRowSkipped, "A11", "a resumed load skips the cursor's row", {}},
      {PlantedBug::kA12BackfillEndsEarly,
       "A12",
       "a back-fill ends before the journal is there",
       {}},
      {PlantedBug::kA13NoTombstoneInBackfill, "A13", "a copied row outlives its deletion", {}},
      {PlantedBug::kA14LateAnswersLeave, "A14", "answers leave when the mirror is late", {}},
      {PlantedBug::kA15ReadsDoNotWait, "A15", "reads do not wait for the mirror", {}},
      {PlantedBug::kA16TrimOneTooMany, "A16", "the run after the checkpoint is deleted, too", {}},
      {PlantedBug::kA17SweepInBackfill, "A17", "tombstones are removed during a back-fill", {}},
      {PlantedBug::kA18OldCopyGoesFirst,
       "A18",
       "the old copy goes before the new one is complete",
       {}},
      {PlantedBug::kA19EmptyPageEndsLoad,
       "A19",
       "an empty page counts as the end of the table",
       {}},
      {PlantedBug::kA20BackfillCursorAhead,
       "A20",
       "a back-fill notes what it has read, not written",
       {}},
      {PlantedBug::kA21FailedSealCounts, "A21", "a seal that has failed counts as written", {}},
      {PlantedBug::kA22LeaseIdsBeginAgain, "A22", "a recovery forgets the next id of a lease", {}},
      {PlantedBug::kA23ResumeSkipsJournal,
       "A23",
       "a back-fill that goes on skips unfolded runs",
       {}},
      {PlantedBug::kD01PurgeByApplied, "D01", "objects deleted that the mirror still needs", {}},
      {PlantedBug::kD02AckBeforeStored,
       "D02",
       "end of a block acknowledged before it is stored",
       {}},
      {PlantedBug::kD03CopyDroppedEarly,
       "D03",
       "second copy dropped before the block is stored",
       {F::kDataServerCrash}},
      {PlantedBug::kD04StoreListedLast, "D04", "store is listed after the masters are asked", {}},
      {PlantedBug::kD05StampReused, "D05", "append stores under the block's own stamp", {}},
      {PlantedBug::kD06BytesTwice, "D06", "bytes that are sent again are written twice", {}},
      {PlantedBug::kD07RecoveryTakesOldCopy,
       "D07",
       "recovery stores an earlier writer's copy",
       {F::kDataServerCrash, F::kNetReset}},
      {PlantedBug::kD08SyncMarkIgnored,
       "D08",
       "synced bytes of the last chunk not found",
       {F::kDataServerCrash}},
      {PlantedBug::kD09AckBeforeSync,
       "D09",
       "bytes acknowledged before they are durable",
       {F::kDataServerCrash}},
      {PlantedBug::kD10LateStoreWins,
       "D10",
       "writer that was replaced still stores",
       {F::kDataServerCrash, F::kNetReset}},
      {PlantedBug::kD11DeathNotNoted, "D11", "object of a removed block is not noted", {}},
      {PlantedBug::kD12DeletedAtOnce, "D12", "objects deleted while readers use them", {}},
      {PlantedBug::kD13ForgottenTooSoon,
       "D13",
       "object forgotten, but perhaps not deleted",
       {F::kStoreOutage, F::kStoreLate, F::kStoreLost}},
      {PlantedBug::kD14VolumeRenamed, "D14", "volume gets a new id after a recovery", {}},
      {PlantedBug::kD15OneAckIsEnough,
       "D15",
       "acknowledged before the second server has it",
       {F::kDataServerCrash, F::kNetReset}},
      {PlantedBug::kD16CutSumKept, "D16", "last chunk of a cut block has its old checksum", {}},
      {PlantedBug::kD17AbsentNotAwaited,
       "D17",
       "recovery does not wait for servers with bytes",
       {F::kDataServerCrash}},
      {PlantedBug::kD18SumsNotChecked,
       "D18",
       "checksums of bytes are not compared",
       {F::kNetCorrupt, F::kStoreRot}},
      {PlantedBug::kD19DeadNotUsed, "D19", "dead objects look like orphans", {}},
      {PlantedBug::kD20OpenNotUsed, "D20", "objects of open blocks look like orphans", {}},
      {PlantedBug::kD21CutBytesComeBack, "D21", "truncated bytes come back after an append", {}},
      {PlantedBug::kD22ConcatBuriesBlocks,
       "D22",
       "objects that a concat has moved are deleted",
       {}},
      {PlantedBug::kD23FailedUploadCounts, "D23", "an upload that has failed counts as stored", {}},
      {PlantedBug::kD24ReplacedObjectStays,
       "D24",
       "an object that an append replaces is never deleted",
       {}},
      {PlantedBug::kD25FirstPageOfUsed, "D25", "the search for orphans reads only one page", {}},
      {PlantedBug::kD26RecoveryKeepsOldLength,
       "D26",
       "a recovery cuts a block to the masters' length",
       {}},
      {PlantedBug::kD27EmptyServerAskedAgain,
       "D27",
       "a server without a copy stalls a recovery",
       {}},
      {PlantedBug::kD28FailureDropsCopy, "D28", "a block that cannot be stored loses its copy", {}},
      {PlantedBug::kJ01AnswerBeforeAppend,
       "J01",
       "a write is answered before the append",
       {},
       Backend::kOts},
      {PlantedBug::kJ02ReadsIgnoreLease,
       "J02",
       "reads do not ask the lease",
       {JFS_SIM_LATE_RENEWALS},
       Backend::kOts},
      {PlantedBug::kJ03FenceNotTaken, "J03", "take-over without a new revision", {}, Backend::kOts},
      {PlantedBug::kJ04FollowerSkipsRow, "J04", "a follower skips a row", {}, Backend::kOts},
      {PlantedBug::kJ05RenewedFenceTaken,
       "J05",
       "a fence is taken although it was renewed",
       {},
       Backend::kOts},
      {PlantedBug::kJ06LookRenewsLease,
       "J06",
       "a look at the fence renews the lease",
       {JFS_SIM_LATE_RENEWALS},
       Backend::kOts},
      {PlantedBug::kJ07PlaceNotDerived,
       "J07",
       "a loaded state lacks the place of a file",
       {},
       Backend::kOts},
      {PlantedBug::kJ08DiskAheadOfJournal,
       "J08",
       "a disk is ahead of the journal",
       {},
       Backend::kOts},
      {PlantedBug::kJ09LogBeforeFold,
       "J09",
       "a mirror becomes a log before it is folded",
       {},
       Backend::kOts},
      {PlantedBug::kJ10HalfLoadedStateUsed,
       "J10",
       "a state that is half loaded is used after a start",
       {},
       Backend::kOts},
      {PlantedBug::kJ11LoadOverOldState,
       "J11",
       "a state is loaded on top of the old one",
       {},
       Backend::kOts},
      {PlantedBug::kJ12GapNeverBridged,
       "J12",
       "a follower that is too far behind never loads",
       {},
       Backend::kOts},
      {PlantedBug::kJ13LeaseFromAnswer,
       "J13",
       "a lease counts from the answer, not the request",
       {},
       Backend::kOts},
      {PlantedBug::kJ14LoadDropsDeletions,
       "J14",
       "deletions are left out while a state is loaded",
       {},
       Backend::kOts},
      {PlantedBug::kJ15ErrorEndsTablePart,
       "J15",
       "a failed read counts as the end of the rows",
       {},
       Backend::kOts},
      {PlantedBug::kJ16RivalFenceCountsAsOwn,
       "J16",
       "another leader's fence counts as the own change",
       {},
       Backend::kOts},
      {PlantedBug::kCanary, "canary", "fails on purpose", {}},
  };
  return mutants;
}

// A range of seeds for one planted bug. One child process runs it from its first seed to the first
// kill.
struct Task {
  enum class Kind : uint8_t { kBase, kChecksOff, kExposureOff };
  const Mutant* mutant = nullptr;
  Kind kind = Kind::kBase;
  uint64_t base = 0;
  uint64_t seeds = 0;
};

struct Kill {
  uint64_t seeds = 0;  // seeds run until the kill, including the last one; 0: survived
  std::string oracle;
  std::vector<uint64_t> sick_seeds;  // also fail without the planted bug, so they do not count
  uint64_t check_failures = 0;       // with core's checks as crashes: the number of crashes
};

Kill RunTask(const Task& task, const MutantOptions& how) {
  Kill kill;
  RunOptions options;
  options.bugs = PlantedBugs(task.mutant->bug);
  options.backend = task.mutant->backend;
  options.core_checks = task.kind != Task::Kind::kChecksOff;
  if (task.kind == Task::Kind::kExposureOff) {
    for (const FaultKind fault : task.mutant->exposed_by) options.allowed.Remove(fault);
  }
  for (uint64_t i = 1; i <= task.seeds; ++i) {
    options.seed = task.base * kBaseDistance + i;
    const RunResult result = how.run(options);
    kill.check_failures += result.check_failures;
    if (!result.violation.has_value()) continue;
    RunOptions without = options;
    without.bugs = PlantedBugs();
    if (how.run(without).violation.has_value()) {
      kill.sick_seeds.push_back(options.seed);
      continue;
    }
    kill.seeds = i;
    kill.oracle = result.violation->oracle;
    break;
  }
  return kill;
}

std::string Encode(const Kill& kill) {
  std::string bytes;
  Encoder out(&bytes);
  out.U64(kill.seeds);
  out.Bytes(kill.oracle);
  out.U64(kill.check_failures);
  out.U64(kill.sick_seeds.size());
  for (const uint64_t seed : kill.sick_seeds) out.U64(seed);
  return bytes;
}

Kill DecodeKill(const std::string& bytes) {
  Decoder in(bytes);
  Kill kill;
  kill.seeds = in.U64();
  kill.oracle = std::string(in.Bytes());
  kill.check_failures = in.U64();
  for (uint64_t left = in.U64(); left > 0 && in.ok(); --left) kill.sick_seeds.push_back(in.U64());
  return kill;
}

struct Verdict {
  std::map<uint64_t, Kill> bases;
  Kill checks_off, exposure_off;
};

void Print(const Mutant& mutant, const Verdict& verdict, std::ostream& out) {
  std::vector<std::string> seeds;
  std::map<std::string, int> oracles;
  for (const auto& [base, kill] : verdict.bases) {
    seeds.push_back(kill.seeds == 0 ? "-" : absl::StrCat(kill.seeds));
    if (kill.seeds != 0) ++oracles[kill.oracle];
  }
  std::vector<std::string> seen;
  seen.reserve(oracles.size());
  for (const auto& [oracle, times] : oracles) seen.push_back(absl::StrCat(oracle, " ", times));
  std::string off = verdict.checks_off.seeds != 0 ? absl::StrCat("after ", verdict.checks_off.seeds,
                                                                 " by ", verdict.checks_off.oracle)
                                                  : "no";
  if (verdict.checks_off.check_failures > 0) {
    absl::StrAppend(&off, " (", verdict.checks_off.check_failures, " crashes by CHECK)");
  }
  std::string exposure = "needs no fault";
  if (!mutant.exposed_by.empty()) {
    exposure = verdict.exposure_off.seeds == 0
                   ? "yes"
                   : absl::StrCat("no: after ", verdict.exposure_off.seeds, " by ",
                                  verdict.exposure_off.oracle);
  }
  out << absl::StreamFormat(
             "%-6s %-50s\n       seeds to kill: %s\n       seen by: %s\n"
             "       core's checks off, killed: %s\n"
             "       exposing faults off, survives: %s\n",
             mutant.name, mutant.what, absl::StrJoin(seeds, " "),
             seen.empty() ? "no oracle: SURVIVES" : absl::StrJoin(seen, ", "), off, exposure)
      << std::flush;
}

}  // namespace

const std::vector<Mutant>& Mutants() { return AllMutants(); }

const Mutant* FindMutant(std::string_view name) {
  for (const Mutant& mutant : AllMutants()) {
    if (mutant.name == name) return &mutant;
  }
  return nullptr;
}

int RunMutants(const MutantOptions& options, std::ostream& out) {
  std::vector<const Mutant*> chosen;
  for (const std::string& name : options.only) {
    const Mutant* mutant = FindMutant(name);
    if (mutant == nullptr) {
      out << "there is no planted bug '" << name << "'; docs/mutants.md lists them\n";
      return 2;
    }
    chosen.push_back(mutant);
  }
  if (options.only.empty()) {
    for (const Mutant& mutant : AllMutants()) {
      if (mutant.bug != PlantedBug::kCanary) chosen.push_back(&mutant);
    }
  }
  std::vector<Task> tasks;
  for (const Mutant* mutant : chosen) {
    for (uint64_t base = 1; base <= options.bases; ++base) {
      tasks.push_back(Task{mutant, Task::Kind::kBase, base, options.seeds_per_base});
    }
    tasks.push_back(Task{mutant, Task::Kind::kChecksOff, 1, options.control_seeds});
    if (!mutant->exposed_by.empty()) {
      tasks.push_back(Task{mutant, Task::Kind::kExposureOff, 1, options.control_seeds});
    }
  }
  std::map<std::string_view, Verdict> verdicts;
  std::map<std::string_view, size_t> left;
  for (const Task& task : tasks) ++left[task.mutant->name];
  std::set<std::pair<uint64_t, Backend>> sick_seeds;
  uint64_t killed = 0;
  ForkPool pool;
  pool.jobs = options.jobs;
  pool.work = [&](uint64_t task) { return Encode(RunTask(tasks[task], options)); };
  pool.more = [] { return true; };
  pool.done = [&](uint64_t number, std::optional<std::string> bytes) {
    const Task& task = tasks[number];
    const Kill kill = bytes.has_value() ? DecodeKill(*bytes) : Kill{1, "process", {}, 0};
    for (const uint64_t seed : kill.sick_seeds) sick_seeds.emplace(seed, task.mutant->backend);
    Verdict& verdict = verdicts[task.mutant->name];
    switch (task.kind) {
      case Task::Kind::kBase:
        verdict.bases[task.base] = kill;
        break;
      case Task::Kind::kChecksOff:
        verdict.checks_off = kill;
        break;
      case Task::Kind::kExposureOff:
        verdict.exposure_off = kill;
        break;
    }
    if (--left[task.mutant->name] > 0) return;
    Print(*task.mutant, verdict, out);
    const bool everywhere = std::all_of(verdict.bases.begin(), verdict.bases.end(),
                                        [](const auto& base) { return base.second.seeds != 0; });
    if (everywhere) ++killed;
  };
  pool.Run(tasks.size());
  out << killed << " of " << chosen.size() << " planted bugs killed in every base" << std::endl;
  for (const auto& [seed, backend] : sick_seeds) {
    out << "fails without a planted bug, and counts as no kill: nssim --seed " << seed
        << (backend == Backend::kOts ? " --backend ots" : "") << std::endl;
  }
  return sick_seeds.empty() ? 0 : 1;
}

}  // namespace jfs::sim
