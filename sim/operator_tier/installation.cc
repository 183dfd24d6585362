#include "sim/operator_tier/installation.h"

#include <algorithm>
#include <iterator>

#include "core/base/concat.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr const char* kKindNames[] = {"no mirror", "bucket", "Tablestore", "backend ots"};

MirrorKind DrawKind(World* world, const Setup& setup, Dice* dice) {
  if (setup.journal) return MirrorKind::kJournal;
  if (setup.tablestore) return MirrorKind::kTablestore;
  if (setup.bucket || dice->Percent(60)) return MirrorKind::kBucket;
  if (!dice->Percent(70)) return MirrorKind::kNone;
  return Dice(world, DecisionKey::Of(6007)).Percent(30) ? MirrorKind::kJournal
                                                        : MirrorKind::kTablestore;
}

}  // namespace

Installation::Installation(World* run, Probes* counts, const Setup& chosen)
    : world(run),
      probes(counts),
      dice(world, DecisionKey::Of(6000)),
      slips(world, DecisionKey::Of(6001)),
      kind(DrawKind(world, chosen, &dice)),
      setup(chosen),
      faults(world, probes, kKindNames[static_cast<size_t>(kind)]),
      book(world, probes, &faults, &dice, kind, setup),
      users(&dice, &faults, setup.unsynced),
      history(kKindNames[static_cast<size_t>(kind)]) {}

void Installation::Install() {
  mirror = book.AddMirror();
  cluster = book.Install(mirror);
  rack = book.AddRack(cluster);
  promises.Watch(rack);
  users.ConnectTo(rack->site());
}

bool Installation::Outlasts(const WayBack& way) const {
  return world->now() + 70 * kSecond < way.until;
}

std::vector<WayBack> Installation::ListWaysBack(bool backups) const {
  std::vector<WayBack> usable;
  std::ranges::copy_if(promises.all(), std::back_inserter(usable), [&](const WayBack& one) {
    return Outlasts(one) && (backups ? one.backup.has_value() : one.mirror == mirror);
  });
  return usable;
}

WayBack Installation::ChooseWayBack(bool backup) {
  const std::vector<WayBack> usable = ListWaysBack(backup);
  return usable[dice.Between(0, usable.size() - 1)];
}

bool Installation::Slips(const char* mistake) {
  if (!slips.Percent(40)) return false;
  history += mistake;
  return true;
}

void Installation::WorkAndNoteMoment() {
  promises.Check();
  // So that the next procedure meets pending objects.
  if (setup.unsynced && dice.Percent(50))
    book.store().StallUntil(world->now() + dice.Between(0, 30 * kSecond));
  users.Work();
  const Micros until = faults.EndOf(Runbook::kRetention);
  book.AwaitSynced(cluster);
  if (kind != MirrorKind::kBucket) return;
  promises.all().push_back({.files = users.files(),
                            .until = until,
                            .mirror = mirror,
                            .position = cluster->state().position(),
                            .time = Deployment::TrueTime(*world) + 500});
  Sleep(kSecond);
}

void Installation::OpenFile(FileClient* writer, const std::string& path) const {
  if (!faults.Retry([&] { return writer->Delete(path).ok() && writer->Sync(path, path).ok(); }))
    Violate("files", "cannot write " + path);
}

std::string Installation::OpenLog(bool partly_stored) {
  std::string log = Concat(kFilesRoot, "/log-", world->now().value);
  if (partly_stored) users.Put(log);
  users.Sync(log);
  return log;
}

void Installation::WorkBeside(Deployment* other) {
  if (!Slips(" at addresses that the data servers know")) return;
  users.ConnectTo(rack->site());
  rack->SetFormerSite(other);
  if (slips.Percent(70)) rack->CutPower(kSecond);
  faults.SleepUndisturbed(kCleanupTime);
  // They first have to give up on masters that wait for their mirror.
  if (other->masters().front()->config().mirror.wait) faults.SleepUndisturbed(kCleanupTime);
  users.Work();
  rack->SetFormerSite(nullptr);
}

void Installation::AwaitClusterMarker() const {
  if (world->now() < marker_posted) faults.SleepUndisturbed(marker_posted - world->now());
}

void Installation::LoseMasters() {
  promises.set_going_back(true);
  // Nobody reads an idle replica, so its corruption first shows in the recovery.
  if (world->faults().Has(FaultKind::kDataDiskRot)) {
    for (const auto& server : rack->servers()) server->disk(0).Rot();
  }
  AwaitClusterMarker();
  cluster->CutPower();
  users.ConnectTo(rack->site());
  replaced.push_back(cluster);
}

Deployment* Installation::LoadMoment(const WayBack& moment, bool clone) {
  // Slots have the time of the masters' clocks.
  const auto clocks_agree = [this] {
    return !faults.HasStruck(FaultKind::kClockRate) && !faults.HasStruck(FaultKind::kClockStep);
  };
  if (dice.Percent(50) && clocks_agree()) {
    history += " by time";
    if (Deployment* const loaded = book.Load(mirror, {.time = moment.time}, clone)) return loaded;
    if (!clock_stepped && !moment.precedes_gap && clocks_agree())
      Violate("procedure", "a retained time is refused");
  }
  return book.Load(mirror, {.position = moment.position.packed}, clone);
}

void Installation::Promote(Deployment* masters) {
  cluster = masters;
  book.Connect(rack, masters);
  book.EnableWrites(masters, mirror);
}

void Installation::PromotePrepared(Deployment* masters) {
  cluster = masters;
  rack->ConnectTo(masters);
  book.EnableWrites(masters, mirror);
  book.Connect(rack, masters);
}

void Installation::ClaimAndBackfill() {
  book.ClaimStore(cluster);
  Sleep(kCleanupTime);
  promises.Check();
  // The backfill replaces the mirror, and with it the retained moments.
  promises.ForgetMoments();
  book.Backfill(cluster, mirror);
  marker_posted = world->now() + kClusterMarkerTime;
}

}  // namespace jfs::sim
