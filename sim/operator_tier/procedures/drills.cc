#include <string>

#include "core/base/concat.h"
#include "sim/operator_tier/procedures/procedures.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// Returns a moment at which all masters were down. The mirror's timestamps jump there, as they
// would with a wrong clock.
WayBack SufferOutage(Installation* in) {
  constexpr Duration kOutage = 40 * kSecond;
  in->WorkAndNoteMoment();
  WayBack moment = in->promises.all().back();
  in->users.ConnectTo(in->rack->site());
  in->cluster->CutPower();
  Sleep(kOutage);
  Restart(in);
  in->WorkAndNoteMoment();
  moment.time.value += kOutage / 2 / kMillisecond;
  return moment;
}

// The clone gets production's configuration, with or without the moment that it has loaded.
void TryToWrite(Installation* in, Deployment* clone) {
  node::MirrorConfig config = in->mirror->config;
  const mirror::RecoveryTarget targets[] = {
      {}, {.position = 1}, clone->AwaitLeader().config().mirror.load_limits.target};
  config.load_limits.target = targets[in->dice.Between(0, 2)];
  if (clone->ManagerOf(clone->AwaitLeader().id())->ClaimVolumes(in->world->now()).value_or(false))
    Violate("split-brain", "a clone claims the block store");
  clone->CutPower();
  clone->Configure(config, &in->mirror->service);
  clone->Start();
  in->faults.SleepUndisturbed(kCleanupTime);
  if (clone->Do<ns::Truth>(ns::Mkdirs{"/lost"}).ok())
    Violate("split-brain", "a clone acknowledges a write");
}

}  // namespace

void Inspect(Installation* in, const Rack& rack, const FileRecords& files) {
  Users readers = in->users.Fork();
  readers.ConnectTo(rack.site());
  readers.GoBackTo(files, /*keeps_synced=*/false);
  readers.VerifyReadOnly();
  Sleep(kCleanupTime);
}

// Testers do what they like. Sometimes the drill has production's address, and so its data servers.
void Drill(Installation* in, Deployment* masters, const FileRecords& files) {
  const bool borrows = in->dice.Percent(30);
  if (borrows) {
    in->history += " at production's address";
    in->users.ConnectTo(in->rack->site());
    in->book.Connect(in->rack, masters);
  }
  Rack* const rack = borrows ? in->rack : in->book.AddRack(masters);
  Users testers = in->users.Fork();
  testers.ConnectTo(rack->site());
  testers.GoBackTo(files, /*keeps_synced=*/false);
  testers.Verify();
  testers.Work();
  if (!borrows) in->users.Work();
  testers.DeleteAll();
  if (!borrows) in->WorkBeside(masters);
  (void)masters->Do(ns::DisableMirror{});
  Sleep(kCleanupTime);
  masters->CutPower();
  if (borrows) return in->book.Connect(in->rack, in->cluster);
  rack->Halt();
}

void Clone(Installation* in) {
  WayBack moment = in->ChooseWayBack(/*backup=*/false);
  if (in->Slips(" a time of an outage")) moment = SufferOutage(in);
  if (!in->Outlasts(moment)) return;
  Deployment* const clone = in->LoadMoment(moment, /*clone=*/true);
  Rack* const rack = in->book.AddRack(clone);
  Inspect(in, *rack, moment.files);
  in->WorkBeside(clone);
  if (in->Slips(" and enable its writes")) TryToWrite(in, clone);
  rack->Halt();
  clone->CutPower();
}

// The data servers go over to a drill while a writer of production ends its block.
void DrillUnderWriter(Installation* in) {
  FileClient writer(&in->rack->site(), "writer");
  const std::string path = Concat("/written-", in->world->now().value);
  in->OpenFile(&writer, path);
  const Staging staging = writer.StagingOf(path);
  Deployment* const drill = in->book.Restore(in->book.BackUp(in->cluster), in->mirror);
  in->users.ConnectTo(in->rack->site());
  in->book.Connect(in->rack, drill);
  (void)writer.Close(path);
  (void)writer.Delete(path);
  (void)drill->Do(ns::DisableMirror{});
  (void)drill->Do(ns::HoldObjects{.id = ns::kAllHolds});
  Sleep(kCleanupTime);
  drill->CutPower();
  in->book.Connect(in->rack, in->cluster);
  absl::StatusOr<std::string> read;
  in->faults.Retry([&] { return writer.Close(path).ok() && (read = writer.Read(path)).ok(); });
  if (read.value_or("") != path && !staging.MayBeLost())
    Violate("open-files", "a drill has taken the synced bytes of " + path);
}

void DrillRestore(Installation* in) {
  const WayBack way = in->ChooseWayBack(/*backup=*/true);
  Drill(in, in->book.Restore(*way.backup, in->mirror), way.files);
}

void DrillRecovery(Installation* in) {
  Runbook::Mirror* const copy = in->book.CopyMirror(in->mirror);
  if (in->dice.Percent(30)) {
    in->history += " beside a real one";
    Recover(in);
  }
  Deployment* const drill = in->book.Load(copy, {});
  in->book.EnableWrites(drill, copy);
  Drill(in, drill, in->users.files());
}

}  // namespace jfs::sim
