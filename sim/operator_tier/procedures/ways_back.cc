#include <string>
#include <utility>

#include "core/base/concat.h"
#include "sim/operator_tier/procedures/procedures.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

void RecoverByCommand(Installation* in, const mirror::RecoveryTarget& target) {
  in->history += " by command";
  // The first attempt may be given up. Another may fail while a dead leader has a lock.
  if (in->dice.Percent(20)) in->book.Prepare(in->mirror, {});
  Deployment* masters = nullptr;
  const auto prepare = [&] { return (masters = in->book.Prepare(in->mirror, target)) != nullptr; };
  if (!in->faults.Retry(prepare)) {
    Sleep(60 * kSecond);
    in->faults.Retry(prepare);
  }
  if (masters == nullptr) Violate("procedure", "nameraft recover fails");
  in->PromotePrepared(masters);
}

void RecoverTo(Installation* in, const WayBack& moment) {
  if (in->dice.Percent(50)) return RecoverByCommand(in, {.position = moment.position.packed});
  in->Promote(in->LoadMoment(moment, /*clone=*/false));
}

// The first attempt would serve the files of a secured cluster to everybody.
void RecoverUnsecured(Installation* in) {
  node::MirrorConfig& config = in->mirror->config;
  config.secured = true;
  Restart(in);
  in->production().Require(ns::Mkdirs{Concat("/secured-", in->world->now().value)});
  in->book.AwaitSynced(in->cluster);
  in->LoseMasters();
  config.load_limits.refuses_secured = true;
  if (in->book.Prepare(in->mirror, {}) != nullptr)
    Violate("procedure", "masters without Kerberos load the mirror of a secured cluster");
  config.load_limits.refuses_secured = false;
  in->Promote(in->book.Load(in->mirror, {}));
}

// After a restart or a disk's error it may not leave, and its message asks for empty directories.
void AwaitRejoin(Installation* in, DataServer* server, Micros emptied) {
  in->faults.Await("the new data server", [&] {
    const std::optional<blocks::DataServerInfo> self = server->DescribeIfCalm();
    if (!self.has_value()) return false;
    if (self->problem.find("empty its directories") == std::string::npos) return true;
    if (server->TroubledSince(emptied + 2 * kSecond))
      server->Crash(DataServer::Loss::kDisk, kSecond);
    return false;
  });
}

// A master that restarts with a client's call in its log cannot tell that it has no files, so it
// does not yield. The prepared master then asks for empty directories.
void AwaitYielded(Installation* in, Deployment* masters) {
  in->faults.Await("the recovered cluster", [&] {
    for (const Process* const prepared : masters->members()) {
      if (!prepared->running() || prepared->status().raft.rival == NodeId{}) continue;
      Process& rival = *masters->masters()[prepared->status().raft.rival.value - 1];
      if (!rival.running() || rival.status().unused ||
          rival.status().raft.applied == rival.status().raft.last_index)
        continue;
      masters->Crash(rival.id(), node::NodeStatus::kYieldPause);
      rival.LoseDisks(DisksLost::kBoth);
    }
    return masters->leader() != nullptr;
  });
}

}  // namespace

void Restore(Installation* in) {
  const WayBack way = in->ChooseWayBack(/*backup=*/true);
  in->LoseMasters();
  in->cluster = in->book.Restore(*way.backup, in->mirror);
  in->book.Connect(in->rack, in->cluster);
  in->users.GoBackTo(way.files, /*keeps_synced=*/false);
  if (in->dice.Percent(50)) in->users.CloseAll();
  in->ClaimAndBackfill();
  in->users.CloseAll();
}

void Rescue(Installation* in) {
  in->users.ConnectTo(in->rack->site());
  in->book.Rescue(in->cluster, in->mirror);
  in->users.Work();
  in->ClaimAndBackfill();
}

void Recover(Installation* in) {
  in->LoseMasters();
  in->dice.Percent(50) ? RecoverByCommand(in, {}) : in->Promote(in->book.Load(in->mirror, {}));
}

// systemd has started the masters on empty disks before the operator arrives.
void RecoverRunningMasters(Installation* in) {
  in->LoseMasters();
  Deployment* const masters = in->book.AddMasters();
  masters->AbandonModel();
  masters->set_may_yield(true);
  const auto prepare = [&] { return in->book.Prepare(in->mirror, {}, masters) != nullptr; };
  const auto recover = [&] {
    if (in->faults.Retry(prepare)) return;
    Sleep(60 * kSecond);
    if (!in->faults.Retry(prepare)) Violate("procedure", "nameraft recover fails");
  };
  if (masters->masters().size() > 1 && in->Slips(" after they have served")) {
    in->book.Restart(masters, in->book.AddMirror());
    in->faults.Await("a write", [&] { return masters->Do<ns::Truth>(ns::Mkdirs{"/used"}).ok(); });
    // One of the others has the write, perhaps only in its log, and must keep it.
    masters->CutPower();
    recover();
    masters->Start();
    Sleep(40 * kSecond);
    if (masters->masters().back()->status().raft.membership.formed())
      Violate("split-brain", "masters with an acknowledged write have yielded to a recovery");
    masters->CutPower();
    return RecoverByCommand(in, {});
  }
  // Without the old mirror they serve. A new data server then joins them, and has to leave again.
  DataServer* const fresh = in->dice.Percent(50) ? in->rack->servers().front().get() : nullptr;
  Runbook::Mirror* const first = fresh != nullptr ? in->book.AddMirror() : in->mirror;
  masters->Configure(first->config, &first->service);
  masters->Start();
  in->rack->ConnectTo(masters);
  const Micros emptied = in->world->now();
  if (fresh != nullptr) fresh->Crash(DataServer::Loss::kDisk, kSecond);
  Sleep(in->dice.Between(0, 20 * kSecond));
  masters->Configure(in->mirror->config, &in->mirror->service);
  recover();
  AwaitYielded(in, masters);
  if (fresh != nullptr) AwaitRejoin(in, fresh, emptied);
  in->PromotePrepared(masters);
  masters->set_may_yield(false);
}

void RecoverWithLag(Installation* in) {
  const FileRecords mirrored = in->users.files();
  in->cluster->SetMirrorLink(false);
  in->users.CloseAll();
  if (in->dice.Percent(50)) in->users.Work();
  // After an append, only the store has the beginning of the block.
  for (uint64_t left = in->dice.Between(1, 6); left > 0; --left) in->users.Put("/d/unmirrored");
  const auto written = in->users.files().find("/d/unmirrored");
  const FileRecord unmirrored = written == in->users.files().end() ? FileRecord() : written->second;
  Sleep(in->dice.Between(0, kCleanupTime));
  Recover(in);
  in->faults.SleepUndisturbed(2 * kCleanupTime);
  if (!unmirrored.synced.empty() && !in->rack->Has(unmirrored.synced) &&
      !unmirrored.staging.MayBeLost())
    Violate("open-files", "a synced file that the mirror lacks is not in lost+found");
  in->users.GoBackTo(mirrored, /*keeps_synced=*/true);
}

// Nothing is left but the store and a mirror that lags.
void LoseAllServers(Installation* in) {
  BlockStore& store = in->book.store();
  // The masters take no objects for a while after an upload was late.
  if (in->setup.unsynced && in->dice.Percent(70)) Sleep(80 * kSecond);
  store.StallUntil(in->world->now() + 600 * kSecond);
  const std::string log = in->OpenLog(/*partly_stored=*/false);
  for (uint64_t left = in->dice.Between(1, 4); left > 0; --left)
    in->users.Write(Concat(kFilesRoot, "/f", in->dice.Between(0, 4)));
  in->book.AwaitSynced(in->cluster);
  FileRecords mirrored = in->users.files();
  in->cluster->SetMirrorLink(false);
  in->users.CloseAll();
  // Once a file is closed, its synced bytes no longer depend on data servers.
  if (const auto closed = in->users.files().find(log);
      closed != in->users.files().end() && closed->second.synced == mirrored[log].synced)
    mirrored[log].staging = {};
  in->users.Write(log);
  in->faults.Excuse(FaultKind::kDataServerAbsent);
  for (const auto& server : in->rack->servers()) server->Crash(DataServer::Loss::kDisk, kSecond);
  store.StallUntil(in->world->now() + in->dice.Between(0, 1) * 60 * kSecond);
  Recover(in);
  in->users.GoBackTo(mirrored, /*keeps_synced=*/true);
  in->users.CloseAll();
}

// The files of the new masters may lack a line.
void RecoverInAHurry(Installation* in) {
  if (in->kind != MirrorKind::kBucket) return Recover(in);
  if (!in->Slips(" without the retention"))
    return in->Slips(" without Kerberos") ? RecoverUnsecured(in) : Recover(in);
  Duration& retention = in->mirror->config.upload_limits.bucket.retention;
  retention = 0;
  Recover(in);
  Sleep(2 * kCleanupTime);
  retention = Runbook::kRetention;
  Restart(in);
}

void GoBack(Installation* in) {
  const WayBack moment = in->ChooseWayBack(/*backup=*/false);
  FileClient survivor(&in->rack->site(), "survivor");
  const std::string path = Concat("/survivor-", in->world->now().value);
  if (in->Slips(" under a writer")) in->OpenFile(&survivor, path);
  in->LoseMasters();
  RecoverTo(in, moment);
  in->users.GoBackTo(moment.files, /*keeps_synced=*/true);
  // Data servers that reach no master cannot know.
  if (survivor.Writes(path) && in->faults.HasStruck(FaultKind::kNetPartition))
    in->faults.SleepUndisturbed(kCleanupTime);
  if (survivor.Writes(path) && survivor.Sync(path, "after").ok())
    Violate("open-files", "a sync is acknowledged for a file that does not exist");
}

// The store has later versions of a block that was open then, and only some of them continue it.
void GoBackAmidRewrites(Installation* in) {
  const std::string log = in->OpenLog(in->dice.Percent(50));
  in->WorkAndNoteMoment();
  const WayBack moment = in->promises.all().back();
  for (uint64_t left = in->dice.Between(2, 7); left > 0; --left) {
    const uint64_t change = in->dice.Between(0, 3);
    if (change == 0) in->users.Rewrite(log);
    if (change == 1) in->users.RecoverPipelines();
    if (change == 2 || !in->users.Writes(log)) in->users.CloseAll();
    in->users.Sync(log);
  }
  if (in->dice.Percent(50)) in->users.CloseAll();
  Sleep(in->dice.Between(0, 1) * kCleanupTime);
  in->book.AwaitSynced(in->cluster);
  if (!in->Outlasts(moment)) return;
  in->LoseMasters();
  RecoverTo(in, moment);
  in->users.GoBackTo(moment.files, /*keeps_synced=*/true);
  in->users.CloseAll();
}

void LookBack(Installation* in) {
  const WayBack moment = in->ChooseWayBack(/*backup=*/false);
  in->LoseMasters();
  Deployment* const past = in->LoadMoment(moment, /*clone=*/false);
  in->book.Connect(in->rack, past);
  Inspect(in, *in->rack, moment.files);
  past->CutPower();
  in->Promote(in->book.Load(in->mirror, {}));
}

// The old disks turn out to be intact, before or after the new cluster has taken over.
void AbandonRecovery(Installation* in) {
  in->cluster->CutPower();
  in->users.ConnectTo(in->rack->site());
  Deployment* const successor = in->book.Load(in->mirror, {});
  const bool connects = in->dice.Percent(50);
  if (connects) in->book.Connect(in->rack, successor);
  if (in->dice.Percent(50)) {
    in->book.EnableWrites(successor, in->mirror);
    // Without data servers, it has left no trace in the block store.
    if (connects) in->replaced.push_back(successor);
  }
  successor->CutPower();
  Restart(in);
  in->ClaimAndBackfill();
}

// The cluster goes back to before a change of the retention, with the files of that time.
void UndoLongerRetention(Installation* in) {
  if (in->ListWaysBack(/*backups=*/false).empty()) in->WorkAndNoteMoment();
  const WayBack before = in->ListWaysBack(/*backups=*/false).back();
  Duration& retention = in->mirror->config.upload_limits.bucket.retention;
  retention = 3 * Runbook::kRetention;
  Restart(in);
  in->WorkAndNoteMoment();
  const WayBack after = in->promises.all().back();
  retention = Runbook::kRetention;
  in->LoseMasters();
  RecoverTo(in, before);
  in->users.GoBackTo(before.files, /*keeps_synced=*/true);
  Sleep(Runbook::kRetention + 2 * kCleanupTime);
  in->LoadMoment(after, /*clone=*/true)->CutPower();
  // The files take effect once they have had the inherited value.
  for (const Duration next : {3 * Runbook::kRetention, Runbook::kRetention}) {
    retention = next;
    Restart(in);
  }
}

// The backup does not hold the object that an open file gets later.
void RestoreAfterRewrite(Installation* in) {
  const std::string log = in->OpenLog(in->dice.Percent(50));
  BackUp(in);
  // Stamps that the data servers have reserved before the backup are still under its hold.
  if (in->dice.Percent(70)) ReconfigureDataServers(in);
  in->users.Rewrite(log);
  Sleep(2 * kCleanupTime + (in->kind == MirrorKind::kBucket ? Runbook::kRetention : 0));
  if (!in->ListWaysBack(/*backups=*/true).empty()) Restore(in);
}

// The first site cannot reach the mirror, but keeps its clients and its data servers.
void FailOverToSecondSite(Installation* in) {
  in->users.ConnectTo(in->rack->site());
  FileClient writer(&in->rack->site(), "left behind");
  const std::string path = Concat("/left-behind-", in->world->now().value);
  in->OpenFile(&writer, path);
  in->book.AwaitSynced(in->cluster);
  in->AwaitClusterMarker();
  in->cluster->SetMirrorLink(false);
  Deployment* const first = std::exchange(in->cluster, in->book.Load(in->mirror, {}));
  in->book.EnableWrites(in->cluster, in->mirror);
  Rack* const second_rack = in->book.AddRack(in->cluster);
  in->faults.SleepUndisturbed(kCleanupTime);
  if (writer.Sync(path, "more").ok() || first->Do<ns::Truth>(ns::Mkdirs{"/lost"}).ok())
    Violate("split-brain", "a site that was replaced acknowledges a write");
  first->CutPower();
  in->replaced.push_back(first);
  second_rack->Halt();
  in->book.Connect(in->rack, in->cluster);
  // The masters give readers the second site's servers until those count as dead.
  in->faults.SleepUndisturbed(2 * kCleanupTime);
}

// The mirror may end between any two calls of the writer.
void RecoverAmidAppend(Installation* in) {
  FileClient writer(&in->rack->site(), "appender");
  const std::string path = Concat("/appended-", in->world->now().value);
  const std::string more = BlockContent(in->world->now().value, path, 0, 100);
  in->OpenFile(&writer, path);
  if (!writer.Close(path).ok() || (in->dice.Percent(50) && !writer.Truncate(path, 5).ok())) return;
  in->book.AwaitSynced(in->cluster);
  // A pause of the data servers gives the mirror time for the first calls.
  const Duration pause = in->dice.Between(0, 2 * kSecond);
  for (const auto& server : in->rack->servers()) server->Pause(pause);
  in->world->After(in->dice.Between(0, pause + kSecond / 4),
                   [masters = in->cluster] { masters->SetMirrorLink(false); });
  const bool synced = writer.Sync(path, more).ok();
  const Staging staging = synced ? writer.StagingOf(path) : Staging();
  (void)writer.Close(path);
  Sleep(kCleanupTime);
  Recover(in);
  absl::StatusOr<std::string> read;
  in->faults.Retry([&] { return writer.Close(path).ok() && (read = writer.Read(path)).ok(); });
  in->faults.SleepUndisturbed(2 * kCleanupTime);
  const bool kept = read.value_or("").ends_with(more) || in->rack->Has(more, /*anywhere=*/true);
  if (synced && !kept && !staging.MayBeLost())
    Violate("open-files", "a synced append is neither in its file nor in lost+found");
}

void RecoverSynchronousMirror(Installation* in) {
  in->mirror->config.wait = true;
  Restart(in);
  in->mirror->config.wait = false;
  in->users.Work();
  in->world->After(in->dice.Between(0, kSecond),
                   [masters = in->cluster] { masters->SetMirrorLink(false); });
  const std::string top = Concat("/synchronous-", in->world->now().value);
  size_t acknowledged = 0;
  while (acknowledged < 100 &&
         in->cluster->Do<ns::Truth>(ns::Mkdirs{Concat(top, "/", acknowledged)}).ok())
    ++acknowledged;
  Recover(in);
  if (in->production().List(top).size() < acknowledged)
    Violate("mirror-wait", "a recovery lacks a change that was acknowledged");
}

// The applications do not restart, and the new masters know their files.
void RecoverUnderWriters(Installation* in) {
  const std::string log = in->OpenLog(in->dice.Percent(50));
  in->WorkAndNoteMoment();
  in->AwaitClusterMarker();
  in->cluster->CutPower();
  in->replaced.push_back(in->cluster);
  in->cluster = in->book.Load(in->mirror, {});
  in->rack->ConnectTo(in->cluster);
  in->book.EnableWrites(in->cluster, in->mirror);
  if (in->users.Writes(log)) in->users.Sync(log);
  if (in->dice.Percent(50)) in->users.RecoverPipelines();
  in->users.Work();
  in->book.AwaitSynced(in->cluster);
  if (!in->ListWaysBack(/*backups=*/false).empty() && in->Slips(" and go back")) GoBack(in);
}

}  // namespace jfs::sim
