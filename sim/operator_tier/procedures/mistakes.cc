#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "core/node/raft/settings_agreement.h"
#include "sim/operator_tier/procedures/procedures.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// Meanwhile, another cluster has had the mirror, which is now sealed for a third one.
void ClaimTooLate(Installation* in, Deployment* loaded) {
  loaded->CutPower();
  in->Promote(in->book.Load(in->mirror, {}));
  if (in->dice.Percent(70)) in->users.Work();
  in->book.AwaitSynced(in->cluster);
  in->LoseMasters();
  Deployment* const next = in->book.Load(in->mirror, {});
  node::MirrorConfig config = in->mirror->config;
  config.upload = in->dice.Percent(60);
  loaded->Configure(config, &in->mirror->service);
  loaded->Start();
  in->faults.SleepUndisturbed(kCleanupTime);
  if (loaded->Do<ns::Truth>(ns::Mkdirs{"/lost"}).ok())
    Violate("split-brain", "an outdated recovery claims the mirror");
  loaded->CutPower();
  in->Promote(next);
}

// Such a master would give clients the wrong namespace, so it must hand the leadership on.
void SwapPorts(Installation* in, Process* master) {
  node::Config wrong = master->config();
  const auto port = *wrong.ports.begin();
  const auto in_force = [&] {
    const ns::Namespace& state = in->cluster->state();
    return state.setting(port.first) == state.FindNamespace(port.second);
  };
  in->faults.Await("the agreement on the ports", in_force);
  std::swap(wrong.ports.begin()->second, wrong.ports.rbegin()->second);
  master->Configure(wrong);
  in->cluster->Crash(master->id(), kMillisecond);
  for (int seconds = 0; seconds < 8; ++seconds, Sleep(kSecond)) {
    in->cluster->AwaitLeader().Take(node::TransferLeadership{master->id()});
    if (!in_force()) Violate("procedure", "one master's file changes the namespace of a port");
  }
  in->faults.Await("a leader with the right ports",
                   [&] { return &in->cluster->AwaitLeader() != master; });
}

}  // namespace

void RecoverByMistake(Installation* in) {
  const Micros began = in->world->now();
  Deployment* const masters = in->book.Prepare(in->mirror, {});
  if (masters == nullptr) return;
  if (!in->faults.Excuses(began)) Violate("seal", "a running cluster has lost its mirror");
  // SealOracle has checked that production was silent for the whole quiet time. So the mistake has
  // become a real recovery.
  in->LoseMasters();
  in->PromotePrepared(masters);
}

// Two operators do not know of each other.
void RecoverTwice(Installation* in) {
  in->LoseMasters();
  Deployment* winner = in->book.Load(in->mirror, {});
  if (in->Slips(", one much later")) return ClaimTooLate(in, winner);
  Deployment* loser = in->book.Load(in->mirror, {});
  for (Deployment* const masters : {winner, loser}) {
    masters->CutPower();
    masters->Configure(in->mirror->config, &in->mirror->service);
    masters->Start();
  }
  const auto writes = [](Deployment* masters) {
    return masters->Do<ns::Truth>(ns::Mkdirs{"/claimed"}).ok();
  };
  in->faults.Await("the claim of the mirror", [&] {
    std::swap(winner, loser);
    return writes(winner);
  });
  in->faults.SleepUndisturbed(kCleanupTime);
  if (writes(loser)) Violate("split-brain", "two clusters have claimed one mirror");
  loser->CutPower();
  in->Promote(winner);
}

// The power returns at a site that was given up. Its operator tries to silence the alerts.
void Revive(Installation* in) {
  Deployment* const old = in->replaced[in->dice.Between(0, in->replaced.size() - 1)];
  old->SetMirrorLink(in->dice.Percent(70));
  old->Start();
  in->WorkBeside(old);
  Rack* const rack = in->book.AddRack(old);
  (void)old->Do(ns::DisableMirror{});
  in->faults.SleepUndisturbed(kCleanupTime);
  if (old->Do<ns::Truth>(ns::Mkdirs{"/lost"}).ok()) {
    Violate("split-brain", "a cluster that was replaced acknowledges a write");
  }
  rack->Halt();
  old->CutPower();
}

void StepClock(Installation* in) {
  constexpr int64_t kYearMillis = int64_t{365} * 24 * 3600 * 1000;
  const int64_t size = in->dice.Percent(50) ? kYearMillis : 200'000;
  const int64_t step = in->dice.Percent(70) ? size : -size;
  NodeClock& clock = in->cluster->AwaitLeader().clock();
  in->clock_stepped = true;
  clock.StepWall(step);
  in->users.Work();
  Sleep(in->dice.Between(0, kCleanupTime));
  clock.StepWall(-step);
  if (in->ListWaysBack(/*backups=*/false).empty() || !in->Slips(" and clone")) return;
  in->WorkAndNoteMoment();
  Clone(in);
}

void MistypeRetention(Installation* in) {
  Process& master = *in->cluster->members()[in->cluster->AwaitLeader().id().value % 3];
  node::Config mistyped = master.config();
  mistyped.mirror.upload_limits.bucket.retention = 0;
  in->cluster->LeadWith(master.id(), mistyped);
  Sleep(2 * kCleanupTime);
  Restart(in);
}

// One master's file must not weaken what protects data.
void MistypeSettings(Installation* in) {
  const ns::Settings right = {{ns::kGcDelaySetting, 1'000},
                              {ns::kGoneSetting, FaultPeriods::kGoneTimeout / kMillisecond},
                              {ns::kTrashSetting, 60'000},
                              {ns::kSecuredSetting, 1},
                              {node::kLdapSetting, 1}};
  const auto in_force = [&] {
    const ns::Namespace& state = in->cluster->state();
    return std::ranges::all_of(
        right, [&](const auto& one) { return state.setting(one.first) == one.second; });
  };
  std::map<std::string, std::string> ports;
  for (const std::string& name : in->cluster->AwaitLeader().config().namespaces)
    ports[Concat(node::kPortSetting, ports.size())] = name;
  in->cluster->SetSettings(right, ports);
  Restart(in);
  in->faults.Await("the agreement on the settings", in_force);
  Process& master = *in->cluster->members()[in->dice.Between(0, 2)];
  node::Config wrong = master.config();
  for (auto& [name, value] : wrong.settings) value /= 2;
  in->cluster->LeadWith(master.id(), wrong);
  for (int seconds = 0; seconds < 15; ++seconds, Sleep(kSecond)) {
    if (!in_force()) Violate("procedure", "one master's file weakens a setting of the cluster");
  }
  if (in->setup.second_volume) SwapPorts(in, &master);
  if (in->Slips(" and turn Kerberos and LDAP off")) {
    for (const char* const key : {ns::kSecuredSetting, node::kLdapSetting}) {
      in->cluster->AwaitRepaired();
      wrong.unnamed_safeguards = {key};
      in->cluster->ExpectRefusal(master.id(), wrong);
    }
  }
  in->cluster->SetSettings(right, ports);
  Restart(in);
}

// With any of these files, a master could serve on its own, or end the mirror.
void MisconfigureMaster(Installation* in) {
  in->cluster->AwaitRepaired();
  const Process& master = *in->cluster->members().front();
  node::Config wrong = master.config();
  const uint64_t mistake =
      in->dice.Between(in->cluster->grown() ? 1 : 0, in->kind == MirrorKind::kNone ? 0 : 2);
  if (mistake == 0) {
    const bool alone = wrong.raft.initial_members.size() == 1;
    wrong.raft.initial_members = {NodeId(1), NodeId(2), NodeId(3)};
    wrong.raft.initial_members.resize(alone ? 3 : 1);
  }
  if (mistake > 0) wrong.mirror.upload = false;
  if (mistake > 1) wrong.mirror.recovery = true;
  const auto knows_change = [](const Process& one) {
    return one.running() && one.status().raft.membership.configuration.revision > 0;
  };
  // An absent master has missed the change, and so has no address on its disk.
  const bool knew = knows_change(master);
  in->cluster->ExpectRefusal(master.id(), wrong);
  const bool changed = knows_change(in->cluster->AwaitLeader()) && knew;
  if ((changed || in->kind == MirrorKind::kBucket) && in->Slips(", twice")) {
    wrong = master.config();
    if (changed) {
      wrong.raft.address = "elsewhere:8103";
    } else {
      wrong.mirror.recovery = wrong.mirror.load_limits.clone = true;
    }
    in->cluster->ExpectRefusal(master.id(), wrong);
  }
  Restart(in);
}

namespace {

// What a client does at each stage of a rollback.
struct RollbackClient {
  std::function<void()> before_snapshots = [] {}, in_lost_history = [] {}, after_rollback = [] {};
};

void RollDisksBackUnder(Installation* in, const RollbackClient& client) {
  in->cluster->AwaitRepaired();
  client.before_snapshots();
  in->cluster->CutPower();
  std::vector<std::pair<VirtualDisk::Files, kv::MemoryStore::Map>> snapshots;
  for (const auto& master : in->cluster->masters()) {
    snapshots.emplace_back(master->disk().files(), master->state().store().contents());
  }
  const FileRecords before = in->users.files();
  CommittedHistory* const history = in->book.ForkHistory(*in->cluster);
  Restart(in);
  client.in_lost_history();
  in->users.Put("/d/after-snapshot");
  // Without a mirror the snapshots are all that is left, and nothing holds their data.
  if (in->kind != MirrorKind::kNone) in->WorkAndNoteMoment();
  Sleep(kCleanupTime);
  in->cluster->AwaitRepaired();
  in->cluster->CutPower();
  // Then only the store is a witness.
  if (in->kind == MirrorKind::kNone && in->dice.Percent(50)) in->rack->CutPower(kCleanupTime);
  for (const auto& master : in->cluster->masters()) {
    master->disk().Replace(snapshots[master->id().value - 1].first);
    master->state().Replace(snapshots[master->id().value - 1].second);
  }
  in->promises.set_going_back(true);
  in->cluster->ContinueHistory(history);
  const bool outage = in->dice.Percent(50);
  in->cluster->SetMirrorLink(!outage);
  const bool unnoticed = outage && in->kind != MirrorKind::kNone && in->Slips(" unnoticed");
  if (unnoticed) in->rack->CutPower(4 * kCleanupTime);
  in->book.Restart(in->cluster, in->mirror);
  client.after_rollback();
  for (uint64_t left = in->dice.Between(0, 60); left > 0; --left) {
    (void)in->cluster->Do(ns::Mkdirs{Concat("/too-early-", left)});
  }
  // The outbox overflows, and a backfill would replace the later mirror.
  if (unnoticed && in->cluster->state().cluster_version() >= ns::kVersion050 &&
      in->dice.Percent(50)) {
    (void)in->cluster->Do(ns::SetMirror{.on = true, .outbox_bytes = 1});
    (void)in->cluster->Do(ns::Mkdirs{"/too-much"});
  }
  Sleep(kCleanupTime);
  in->cluster->SetMirrorLink(true);
  in->faults.SleepUndisturbed(kCleanupTime);
  const Micros asked = in->world->now();
  const ns::Code refusal = in->production().Call(ns::Mkdirs{"/lost"}).code;
  if (refusal == ns::Code::kOk)
    Violate("split-brain", "a cluster that was rolled back acknowledges a write");
  // That one advises to leave safe mode.
  if (refusal == ns::Code::kSafeMode && !in->faults.Excuses(asked))
    Violate("rollback", "a refusal does not mention the rollback");
  if (refusal == ns::Code::kSafeModeAfterRollback && in->cluster->CountErrors("rolled back") == 0)
    Violate("rollback", "the log does not mention the rollback");
  if (unnoticed) Sleep(3 * kCleanupTime);  // the data servers return
  if (in->kind != MirrorKind::kNone) return Recover(in);
  in->book.Rescue(in->cluster, in->mirror);
  (void)in->cluster->Do(ns::SetSafeMode{.on = false});
  in->users.GoBackTo(before, /*keeps_synced=*/true);
  in->ClaimAndBackfill();
}

}  // namespace

// All masters start from volume snapshots, and clients write before anybody notices.
void RollDisksBack(Installation* in) { RollDisksBackUnder(in, {}); }

// The masters go back to before a truncation and an append, and at once recover the file's lease.
// A snapshot has the file open, and must not get the appended bytes.
void RollBackUnderCapture(Installation* in) {
  const std::string directory = Concat("/captured-", in->world->now().value);
  const std::string path = directory + "/file";
  FileClient writer(&in->rack->site(), directory);
  const auto capture = [&] {
    in->production().MakeSnapshottable(directory);
    in->OpenFile(&writer, path);
    (void)writer.ReportLengths();
    // So they have not stored the capture when the disks are copied.
    for (const auto& server : in->rack->servers()) server->Pause(kSecond);
    in->production().Require(ns::CreateSnapshot{directory, "s"});
    in->cluster->AwaitRepaired();
  };
  const auto rewrite = [&] {
    const std::string other(2 * path.size(), '#');
    if (!writer.Close(path).ok() || !writer.Truncate(path, 3).ok()) return;
    if (writer.Sync(path, other).ok() && in->dice.Percent(50)) (void)writer.Close(path);
    writer.Abandon(path);
  };
  const auto recover_lease = [&] {
    // Servers that have restarted know of no later position.
    if (in->dice.Percent(50)) in->rack->CutPower(kSecond);
    (void)in->cluster->Do(ns::RecoverLease{path, "successor"});
  };
  RollDisksBackUnder(in, {capture, rewrite, recover_lease});
  FileClient reader(&in->rack->site(), "successor");
  (void)reader.Close(path);
  in->faults.SleepUndisturbed(kCleanupTime);
  if (!path.starts_with(reader.Read(directory + "/.snapshot/s/file").value_or("")))
    Violate("files", "after a rollback, a snapshot has the bytes of a later append");
}

// Testers boot images of all masters, which look like a restart, while production may be idle.
void StartCopiedDisks(Installation* in) {
  Deployment* const copy = in->book.CopyMasters(*in->cluster);
  if (in->dice.Percent(50)) in->users.Work();
  // The mirror cannot tell a fresh copy of an idle cluster from its original.
  const bool old = in->dice.Percent(30);
  // Until production has recorded later progress in the store, the copy is as good as a restart.
  in->faults.SleepUndisturbed(2 * kCleanupTime + (old ? 300 * kSecond : 0));
  copy->SetMirrorLink(old);
  // Neither elections nor time may erase what tells the copy from its original.
  if (in->dice.Percent(10)) {
    for (int starts = 0; starts < 40; ++starts) in->book.Restart(copy, in->mirror);
    Sleep(45 * 60 * kSecond);
  }
  in->book.Restart(copy, in->mirror);
  (void)copy->Do(ns::DisableMirror{});
  (void)copy->Do(ns::HoldObjects{.id = ns::kAllHolds});
  (void)copy->Do(ns::Delete{kHeirloom});
  in->WorkBeside(copy);
  Rack* const rack = in->book.AddRack(copy);
  in->faults.SleepUndisturbed(kCleanupTime);
  in->users.Verify();
  if (copy->Do<ns::Truth>(ns::Mkdirs{"/lost"}).ok())
    Violate("split-brain", "a copy of the disks acknowledges a write");
  rack->Halt();
  copy->CutPower();
}

// Masters that have lost their disks start as a new cluster, beside production or in its place.
void StartEmptyMasters(Installation* in) {
  in->OpenLog(in->dice.Percent(50));
  // A server that has lost its disk would rightly join them.
  in->faults.AwaitCalm();
  Deployment* const empty = in->book.Install(in->book.AddMirror());
  in->WorkBeside(empty);
  in->users.ConnectTo(in->rack->site());
  in->rack->ConnectTo(empty);
  if (in->dice.Percent(30)) in->rack->CutPower(kSecond);
  Sleep(2 * kCleanupTime);
  if (in->rack->IsAnyReady()) Violate("blocks", "a data server works for empty masters");
  empty->CutPower();
  in->book.Connect(in->rack, in->cluster);
}

}  // namespace jfs::sim
