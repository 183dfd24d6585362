#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/concat.h"
#include "core/base/knobs.h"
#include "core/blocks/ownership.h"
#include "core/mirror/bucket/layout.h"
#include "sim/operator_tier/procedures/procedures.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

bool ShowsHold(const BlockStore& store) {
  return std::ranges::any_of(store.objects(), [](const auto& object) {
    const std::string_view name = object.first;
    const auto marker = blocks::ParseClusterMarkerName(name.substr(name.rfind('/') + 1));
    return marker.has_value() && marker->terms.hold_seconds != 0;
  });
}

}  // namespace

// Each request to a store costs money, so an idle cluster must pace them.
void Wait(Installation* in) {
  // With tiny pages, a sweep of earlier garbage takes hundreds of requests.
  const uint64_t most_per_second = LimitOf(Knob::kSweptNames) < 10 ? 30 : 12;
  const Duration time = in->dice.Between(kCleanupTime, 2 * Runbook::kRetention);
  const Micros began = in->world->now();
  Sleep(time / 2);
  const uint64_t before = in->cluster->mirror_requests(), written = in->book.store().writes();
  const ns::Position position = in->cluster->state().position();
  const bool held = ShowsHold(in->book.store());
  Sleep(time - time / 2);
  const uint64_t rate = (in->cluster->mirror_requests() - before) * 2 * kSecond / time;
  if (rate > most_per_second && time > Runbook::kRetention && in->kind != MirrorKind::kJournal)
    Violate("cost", Concat("an idle cluster sends its mirror ", rate, " requests a second"));
  const uint64_t writes = in->book.store().writes() - written;
  // While a hold counts down, the cluster marker also changes every 16 seconds.
  const uint64_t most_writes =
      10 + time / 2 / (4 * kSecond) + (held ? time / 2 / (16 * kSecond) : 0);
  if (writes > most_writes && in->cluster->state().position().packed < position.packed + 5 &&
      !in->faults.Excuses(began))
    Violate("cost",
            Concat("an idle cluster writes ", writes, " objects in ", time / 2 / kSecond, " s"));
}

void Restart(Installation* in) {
  in->users.ConnectTo(in->rack->site());
  in->book.Restart(in->cluster, in->mirror);
  in->book.Connect(in->rack, in->cluster);
}

void BackUp(Installation* in) {
  const Micros until = in->faults.EndOf(Runbook::kBackupHold);
  in->promises.all().push_back({in->users.files(), until, in->book.BackUp(in->cluster)});
  // Holds that end sooner must not take this one with them when they are merged.
  for (uint64_t left = in->slips.Between(0, 9); left > 0; --left)
    (void)in->cluster->Do(
        ns::HoldObjects{until.value + left, in->cluster->state().position().packed, 20'000});
}

void AddMasters(Installation* in) {
  const Micros began = in->world->now();
  in->cluster->Grow();
  in->users.Work();
  in->faults.Await("-addMaster", [&] {
    const raft::Membership& membership = in->cluster->AwaitLeader().status().raft.membership;
    if (membership.configuration.changing()) return false;
    if (membership.voters().size() == 3) return true;
    if (in->faults.Excuses(began)) in->cluster->Grow();  // a crash may have lost the request
    return false;
  });
  in->book.AwaitReady(in->cluster);
}

// Clients and data servers have only the old addresses in their configuration.
void ReplaceMaster(Installation* in) {
  const auto configuration = [in] {
    return in->cluster->AwaitLeader().status().raft.membership.configuration;
  };
  const auto request_until = [&](const raft::ChangeRequest& request,
                                 absl::FunctionRef<bool()> done) {
    in->faults.Await("nameraft master replace", [&] {
      in->cluster->AwaitLeader().Take(node::ChangeMasters{node::CallHandle(), request});
      return done();
    });
  };
  const NodeId old(in->dice.Between(1, 3));
  const bool aborts = in->Slips(" with a machine that never starts");
  const NodeId added = in->cluster->AddMachine();
  if (!aborts) in->cluster->StartIfDown(added);
  raft::ChangeRequest request{
      .revision = configuration().revision, .add = {Cluster::AddressOf(added)}, .remove = {old}};
  for (const uint64_t node : {1, 2, 3})
    request.initial_addresses.push_back(Cluster::AddressOf(NodeId(node)));
  request_until(request, [&] { return configuration().revision != request.revision; });
  // The old master may be the leader.
  in->faults.Excuse(FaultKind::kChangeMasters);
  in->users.Work();
  if (aborts) request = {.revision = configuration().revision, .abort = true};
  request_until(request, [&] { return !configuration().changing(); });
  Sleep(in->dice.Between(0, 2 * kCleanupTime));
  in->cluster->Retire(aborts ? added : old);
}

// A standby site that still has the old configuration may then recover from the former mirror.
void MoveMirror(Installation* in) {
  Runbook::Mirror* const former = std::exchange(in->mirror, in->book.AddMirror());
  in->promises.ForgetMoments();
  Restart(in);
  in->book.Backfill(in->cluster, in->mirror);
  in->faults.SleepUndisturbed(kClusterMarkerTime);
  if (in->dice.Percent(50)) return;
  in->history += " and recover the former one";
  Deployment* const standby = in->book.Load(former, {});
  in->book.EnableWrites(standby, former);
  Drill(in, standby, in->users.files());
}

void MoveStore(Installation* in) {
  in->users.ConnectTo(in->rack->site());
  in->rack->CutPower(kSecond);
  in->book.store().MoveTo(Concat("s3://moved-", in->world->now().value, "/"));
  if (!in->setup.second_volume && in->Slips(" and tell the masters late")) {
    Sleep(kCleanupTime);
    if (in->rack->IsAnyReady()) Violate("blocks", "a data server takes a copy for the store");
  }
  in->book.AwaitReady(in->cluster);
}

// Safe mode keeps the retained moments, and leaves time to use them after it.
void BuyTime(Installation* in) {
  const Duration pause = in->dice.Between(kCleanupTime, 2 * Runbook::kRetention);
  (void)in->cluster->Do(ns::SetSafeMode{.on = true});
  const Micros began = in->world->now();
  const auto extend = [&](Duration time) {
    for (WayBack& way : in->promises.all()) {
      if (!way.backup.has_value() && began < way.until)
        way.until = std::max(way.until, began + time);
    }
  };
  extend(pause);
  Sleep(pause);
  // The time without a writer of the mirror earns no grace.
  if (!in->faults.Excuses(began))
    extend(pause + std::min(pause, Runbook::kRetention) - kCleanupTime);
  if (in->Slips(" and back up")) BackUp(in);
  if (in->dice.Percent(50)) return Recover(in);
  (void)in->cluster->Do(ns::SetSafeMode{.on = false});
}

// Files stay open, and snapshots unstored, while the rules change.
void Finalize(Installation* in) {
  in->faults.Await("-finalizeUpgrade", [&] {
    return in->production().Manager()->CheckVersions().ok() &&
           in->cluster->Do(ns::FinalizeUpgrade{}).ok();
  });
  if (!in->IsFinalized()) Violate("upgrade", "a finalized cluster keeps its version");
  in->users.Work();
}

// The stale mirror must stay recoverable until the backfill has replaced it.
void OverflowOutbox(Installation* in) {
  in->production().Require(ns::SetMirror{.on = true, .outbox_bytes = 64 << 10});
  const FileRecords mirrored = in->users.files();
  if (!in->promises.all().empty()) in->promises.all().back().precedes_gap = true;
  in->cluster->SetMirrorLink(false);
  in->faults.Await("a stale mirror", [&] {
    const std::string value = BlockContent(in->world->now().value, "", 0, 8 << 10);
    in->production().Require(ns::SetXAttr{kFilesRoot, {{.name = "filler"}, value}});
    return in->cluster->state().mirror().record.state != ns::MirrorState::kOn;
  });
  in->production().Require(ns::RemoveXAttr{kFilesRoot, {.name = "filler"}});
  in->users.Work();
  Sleep(kCleanupTime);
  if (in->Slips(" and recover")) {
    Recover(in);
    return in->users.GoBackTo(mirrored, /*keeps_synced=*/true);
  }
  in->cluster->SetMirrorLink(true);
  in->book.AwaitSynced(in->cluster);
}

// Garbage is deleted only after the mirror has recorded that, for which the reserve makes room.
void FillMirrorStore(Installation* in) {
  MirrorBucket* const bucket = in->mirror->service.bucket();
  const auto has_piece = [bucket](int piece) {
    return bucket->objects().contains(Concat(mirror::kReserveFolder, piece));
  };
  const auto is_synced = [in] { return in->cluster->AwaitLeader().node().mirror_status().synced; };
  in->mirror->config.reserves_space = true;
  Restart(in);
  in->faults.Await("the reserve", [&] { return has_piece(0) && has_piece(1); });
  in->faults.AwaitCalm();
  FileClient writer(&in->rack->site(), "filler");
  const std::string path = Concat("/filler-", in->world->now().value);
  in->production().Put(&writer, path, path);
  in->production().Require(ns::Delete{path});
  in->book.AwaitSynced(in->cluster);

  bucket->SetFull(true);
  in->production().Require(ns::Mkdirs{path});
  Sleep(Runbook::kRetention / 2);
  if (!has_piece(0))
    Violate("mirror", "the reserve is given up before any garbage can have expired");
  Sleep(2 * Runbook::kRetention);
  in->faults.Await("a full store to take the journal again", is_synced);
  bucket->SetFull(false);
}

// Their disks are only a cache of the journal. They are emptied, or old copies are put back.
void LoseJournalReplicas(Installation* in) {
  const kv::MemoryStore::Map old = in->cluster->masters().back()->state().store().contents();
  in->users.Work();
  in->cluster->CutPower();
  for (const auto& master : in->cluster->masters())
    master->state().Replace(in->dice.Percent(50) ? old : kv::MemoryStore::Map());
  Restart(in);
}

// A hold keeps a deleted file for just as long as the operator says.
void ReleaseHolds(Installation* in) {
  constexpr uint64_t kHourMillis = 3'600'000;
  const Production cluster = in->production();
  in->promises.all().clear();
  cluster.Require(ns::HoldObjects{.id = ns::kAllHolds});
  FileClient writer(&in->rack->site(), "holder");
  const std::string path = Concat("/held-", in->world->now().value);
  const std::string bytes = BlockContent(0, path, 0, 100);
  cluster.Put(&writer, path, bytes);
  if (in->promises.CountStored(bytes) < bytes.size()) return;  // a fault has cut it short
  // A crash can leave an orphan with the same bytes.
  const ns::Block block =
      std::get<ns::BlockLocations>(cluster.Require(ns::GetBlockLocations{path})).blocks.at(0);
  const auto* const object = in->book.store().FindObject({block.id, block.object.stamp});
  if (object == nullptr) Violate("files", "a closed file has no object");
  // A late PUT can bring a deleted object back, as an orphan.
  const auto is_stored = [in, name = object->first] { return !in->book.store().WasDeleted(name); };

  const bool inherited = in->dice.Percent(40);
  const uint64_t id = inherited ? ns::kInheritedHold : 7;
  cluster.Require(ns::HoldObjects{id, 0, kHourMillis});
  cluster.Require(ns::Delete{path});
  // Neither of these is a release.
  cluster.Require(ns::HoldObjects{ns::kAllHolds, 0, 1});
  if (inherited) cluster.Require(ns::HoldObjects{id, 0, 1});
  Sleep(2 * kCleanupTime + (in->kind == MirrorKind::kBucket ? Runbook::kRetention : 0));
  if (!is_stored()) Violate("promise", "a held file is deleted");

  const uint64_t how = in->dice.Between(0, inherited ? 1 : 2);
  cluster.Require(ns::HoldObjects{how == 0 ? ns::kAllHolds : id, 0, how == 2 ? 1u : 0u});
  const Micros end = in->world->now() + 2 * Runbook::kBackupHold;
  for (; is_stored(); Sleep(kCleanupTime)) {
    if (in->world->now() > end) Violate("garbage", "a file outlasts the release of its hold");
  }
}

// Each election leaves a record against rollbacks, which must go once the store has confirmed it.
void RestartOften(Installation* in) {
  constexpr uint64_t kKept = ns::ReserveStamps::kKeptGaps;
  for (uint64_t starts = 0; starts < kKept + 8; ++starts) in->book.Restart(in->cluster, in->mirror);
  Restart(in);
  in->faults.Await("the confirmation of the elections",
                   [in] { return in->cluster->state().authority().gaps.size() <= kKept; });
}

}  // namespace jfs::sim
