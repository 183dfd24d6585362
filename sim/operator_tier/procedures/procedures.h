#ifndef SIM_OPERATOR_TIER_PROCEDURES_PROCEDURES_H_
#define SIM_OPERATOR_TIER_PROCEDURES_PROCEDURES_H_

#include "sim/operator_tier/installation.h"

// What an operator does, by the manual or by mistake. Each procedure leaves a production cluster
// that owns the store and keeps its mirror, or throws a Violation. ListProcedures in operator.cc
// says when it is possible.
namespace jfs::sim {

// routine.cc
void Wait(Installation* in);
void Restart(Installation* in);
void BackUp(Installation* in);
void AddMasters(Installation* in);
void ReplaceMaster(Installation* in);
void MoveMirror(Installation* in);
void MoveStore(Installation* in);
void BuyTime(Installation* in);
void Finalize(Installation* in);
void OverflowOutbox(Installation* in);
void FillMirrorStore(Installation* in);
void LoseJournalReplicas(Installation* in);
void ReleaseHolds(Installation* in);
void RestartOften(Installation* in);

// data_servers.cc
void ReplaceDataServers(Installation* in);
void ReconfigureDataServers(Installation* in);
void EvictWriters(Installation* in);
void ExcludeDataServer(Installation* in);
void RecoverPipelines(Installation* in);
void DrainUnderWriter(Installation* in);
void SearchOrphans(Installation* in);
void LoseSecondStore(Installation* in);

// ways_back.cc
void Restore(Installation* in);
void Rescue(Installation* in);
void Recover(Installation* in);
void RecoverWithLag(Installation* in);
void LoseAllServers(Installation* in);
void RecoverInAHurry(Installation* in);
void GoBack(Installation* in);
void GoBackAmidRewrites(Installation* in);
void LookBack(Installation* in);
void AbandonRecovery(Installation* in);
void UndoLongerRetention(Installation* in);
void RestoreAfterRewrite(Installation* in);
void FailOverToSecondSite(Installation* in);
void RecoverAmidAppend(Installation* in);
void RecoverSynchronousMirror(Installation* in);
void RecoverUnderWriters(Installation* in);

// drills.cc
void Inspect(Installation* in, const Rack& rack, const FileRecords& files);
void Drill(Installation* in, Deployment* masters, const FileRecords& files);
void Clone(Installation* in);
void DrillUnderWriter(Installation* in);
void DrillRestore(Installation* in);
void DrillRecovery(Installation* in);

// mistakes.cc
void RecoverByMistake(Installation* in);
void RecoverTwice(Installation* in);
void Revive(Installation* in);
void StepClock(Installation* in);
void MistypeRetention(Installation* in);
void MistypeSettings(Installation* in);
void MisconfigureMaster(Installation* in);
void RollDisksBack(Installation* in);
void RollBackUnderCapture(Installation* in);
void StartCopiedDisks(Installation* in);
void StartEmptyMasters(Installation* in);
void RecoverRunningMasters(Installation* in);

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_PROCEDURES_PROCEDURES_H_
