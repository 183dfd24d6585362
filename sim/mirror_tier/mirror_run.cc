#include "sim/mirror_tier/mirror_run.h"

#include <algorithm>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"

#include "core/base/concat.h"
#include "core/mirror/bucket/layout.h"
#include "core/mirror/bucket/manifest.h"
#include "core/mirror/position.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "sim/mirror_store/slot_oracles.h"
#include "sim/mirror_tier/loading_cluster.h"
#include "sim/mirror_tier/writing_cluster.h"
#include "sim/oracle/same_rows.h"
#include "sim/oracle/seal_oracle.h"
#include "sim/oracle/violation.h"
#include "sim/tablestore/mirror_image.h"
#include "sim/tablestore/tamper.h"
#include "sim/world/dice.h"

namespace jfs::sim {
namespace {

using mirror::Fence;
using mirror::UploadPhase;

// Without faults, everything is done in this time.
constexpr Duration kBound = 60 * kSecond;
// The terms of a cluster that was started from old copies of its disks.
constexpr uint64_t kForkTerm = 1000;

enum MirrorActor : uint64_t { kWriter, kBackfiller, kRecoverer, kIntruder, kCloner };

// Returns the position that follows these words in an error.
std::optional<uint64_t> FindPosition(const std::string& error, std::string_view words) {
  const size_t at = error.find(words);
  if (at == std::string::npos) return std::nullopt;
  const std::string rest = error.substr(at + words.size());
  return mirror::ParsePosition(rest.substr(0, rest.find_first_not_of("0123456789:")));
}

class MirrorRun {
 public:
  MirrorRun(World* world, Probes* probes, const RunConfig& config)
      : world_(world),
        config_(config),
        service_(world, probes, config.tablestore, config.node.mirror.bucket),
        bucket_(service_.bucket()),
        site_{world, probes, &service_, &config},
        dice_(world, DecisionKey::Of(6200)),
        seals_(config.node.mirror.load_limits.quiet_time) {}

  void Go() {
    service_.WatchFence([this](const Fence& fence) { SeeFence(fence); });
    const uint64_t keys = dice_.Between(2, 12);
    writers_.emplace_back(&site_, mirror::Writer{.cluster = NextName()}, OutboxHistory(0, keys));
    if (bucket_ != nullptr && dice_.Fault(FaultKind::kStoreUnfit, {1, 20}))
      return SetUpOnUnfitStore();
    world_->After(config_.nemesis_interval, [this] { Strike(1); });
    // In most runs, the faults are for what comes after the set-up.
    const bool waits = dice_.Percent(90);
    world_->RunUntil(waits ? 10 * kSecond : 0, [&] { return writers_.front().admitted(); });
    if (bucket_ != nullptr && dice_.Fault(FaultKind::kClockStep, {1, 2})) PlanClockStep();
    world_->RunPhaseFor(RunPhase::kFaults, PlanCalls());
    if (dice_.Fault(FaultKind::kRot, {1, 3}) && fence_.has_value()) return LoadCorruptMirror();
    world_->FreezeFaults();
    world_->director().BeginPhase(RunPhase::kRest);
    if (fence_.has_value() && loaders_.empty() && dice_.Percent(30)) return LoseEverything();
    ComeToRest();
  }

 private:
  std::string NextName() { return Concat("c", ++clusters_); }

  // ---- Calls and faults ----

  // Returns the length of the phase.
  Duration PlanCalls() {
    Duration length = config_.safety_time;
    const auto plan = [&](MirrorActor client, uint64_t calls, void (MirrorRun::*make)(Dice*)) {
      std::vector<Duration> times(calls);
      for (Duration& time : times) time = dice_.Between(0, length);
      std::sort(times.begin(), times.end());
      world_->director().MakeCalls(client, times, [this, client, make](uint64_t call) {
        Dice dice(world_, DecisionKey::Of(6300, client, call));
        (this->*make)(&dice);
      });
    };
    const uint64_t recoveries =
        dice_.Percent(bucket_ != nullptr ? 50 : 30) ? dice_.Between(1, 2) : 0;
    plan(kRecoverer, recoveries, &MirrorRun::Recover);
    if (recoveries > 0) length += 2 * config_.node.mirror.load_limits.quiet_time;
    plan(kWriter, dice_.Between(1, 10) + length / kSecond, &MirrorRun::Write);
    plan(kBackfiller, dice_.Percent(35) ? dice_.Between(1, 2) : 0, &MirrorRun::Backfill);
    plan(kIntruder, dice_.Percent(15) ? 1 : 0, &MirrorRun::Intrude);
    if (bucket_ != nullptr) plan(kCloner, dice_.Between(0, 3), &MirrorRun::Clone);
    return length;
  }

  // Either clock jumps past the retention, but not both unless they are the same.
  void PlanClockStep() {
    const bool of_store = dice_.Percent(50);
    world_->After(dice_.Between(0, config_.safety_time), [this, of_store] {
      constexpr Duration kStep = 7200 * kSecond;
      if (config_.node.mirror.upload_limits.bucket.shares_clock) {
        world_->Trace("!clock", "the shared one jumps");
        site_.clock_ahead = kStep;
        return bucket_->StepClock(kStep);
      }
      world_->Trace("!clock", of_store ? "the store's jumps" : "the leaders' jump");
      store_clock_stepped_ = of_store;
      if (of_store) return bucket_->StepClock(kStep);
      site_.clock_ahead = kStep;
    });
  }

  mirror::RecoveryTarget ChooseTarget(Dice* dice) {
    const Fence* const slot =
        bucket_ == nullptr ? nullptr : bucket_->ChooseRetained(dice->Between(0, UINT32_MAX));
    if (slot == nullptr || dice->Percent(25)) return {};
    // Also in the middle of a run, or of an entry.
    const uint64_t earlier = slot->slot.run_bytes > 0 ? dice->Between(0, 1) : 0;
    if (dice->Percent(30)) return {.time = WallMillis(slot->slot.changed.value - earlier)};
    return {.position = mirror::PositionOf(slot->lineage, slot->last - earlier)};
  }

  void Clone(Dice* dice) {
    loaders_.emplace_back(&site_, NextName(), ChooseTarget(dice), /*clone=*/true);
    world_->Trace(loaders_.back().leader().name(), "begins a clone", Timeline::Kind::kCall);
  }

  void Write(Dice* dice) {
    for (WritingCluster& cluster : writers_) cluster.Write(dice->Between(0, UINT64_MAX));
  }

  void Backfill(Dice*) {
    if (WritingCluster* const owner = Owner()) owner->BeginBackfill("");
  }

  // The operator may be wrong about the cluster that has the mirror: it can be dead, away or well.
  void Recover(Dice* dice) {
    loaders_.emplace_back(&site_, NextName(), ChooseTarget(dice));
    world_->Trace(loaders_.back().leader().name(), "begins a recovery", Timeline::Kind::kCall);
    WritingCluster* const owner = Owner();
    const uint64_t fate = dice->Between(0, 3);
    const Duration quiet = config_.node.mirror.load_limits.quiet_time;
    const Duration away = dice->Between(quiet * 3 / 4, quiet * 3 / 2);
    if (owner == nullptr) return;
    if (fate == 0) owner->leader().Kill();
    if (fate == 1) owner->leader().Pause(away);
    if (fate == 2) owner->leader().CutOff(away);
  }

  // Starts a cluster that must never get the mirror: another one, or an old copy of its owner.
  void Intrude(Dice* dice) {
    const WritingCluster* const owner = Owner();
    if (owner == nullptr) return;
    mirror::Writer writer = {.cluster = NextName(), .term = kForkTerm};
    OutboxHistory history = owner->history();
    const size_t mirrored = history.PlaceOf(fence_->last);
    if (mirrored > 0 && dice->Percent(70)) {
      writer.cluster = fence_->cluster;
      writer.lineage = fence_->lineage + (dice->Percent(20) ? 1 : 0);
      const size_t kept = dice->Between(0, mirrored - 1);
      history.CutAfter(kept == 0 ? 0 : history.entries()[kept - 1].row.last);
      history.Reseed(dice->Between(0, UINT64_MAX));
      for (uint64_t i = dice->Between(0, 4); i > 0; --i) history.Grow(30);
      // By chance it has made the same changes, so it is as good as the owner.
      const auto& own = history.entries();
      const auto same = [](const auto& a, const auto& b) { return a.bytes == b.bytes; };
      const auto differs = std::ranges::mismatch(own, owner->history().entries(), same).in1;
      if (static_cast<size_t>(differs - own.begin()) >= mirrored) return;
      // The copy was taken during a backfill that the mirror has left behind.
      if (writer.lineage == fence_->lineage && history.last() < fence_->last &&
          history.last() + 1 != fence_->begins && dice->Percent(30))
        writer.backfill = {history.BeginBackfill(), ""};
    } else if (dice->Percent(50)) {
      writer.backfill = {history.BeginBackfill(), "nobody"};
    }
    intruders_.emplace_back(&site_, std::move(writer), std::move(history));
    world_->Trace(intruders_.back().leader().name(), "starts by mistake", Timeline::Kind::kCall);
  }

  void Strike(uint64_t round) {
    ClaimLoaded();
    if (world_->frozen()) return;
    world_->After(config_.nemesis_interval, [this, round] { Strike(round + 1); });
    uint64_t target = 0;
    const auto strike = [&](MirrorCluster& cluster) {
      Dice dice(world_, DecisionKey::Of(6400, round, ++target));
      MirrorProcess& leader = cluster.leader();
      if (!leader.leads()) return;
      const Duration time =
          dice.Between(10 * kMillisecond, (bucket_ != nullptr ? 10 : 3) * kSecond);
      const bool crashes = dice.Fault(FaultKind::kCrash, config_.nemesis_rate, target);
      const bool pauses = dice.Fault(FaultKind::kPause, config_.nemesis_rate, target);
      const bool is_cut = dice.Fault(FaultKind::kNetPartition, config_.nemesis_rate, target);
      if (!crashes && !pauses && !is_cut) return;
      world_->Trace("!" + leader.name(), crashes ? "crash" : pauses ? "pause" : "partition");
      if (pauses) leader.Pause(time);
      world_->After(crashes ? 0 : 2 * time, [&leader] { leader.Kill(); });
      cluster.Elect();
    };
    for (WritingCluster& cluster : writers_) strike(cluster);
    for (LoadingCluster& cluster : loaders_) strike(cluster);
  }

  // Clusters that have ended their recovery leave recovery mode, and try to claim the mirror.
  void ClaimLoaded() {
    for (LoadingCluster& cluster : loaders_) {
      if (!cluster.leader().leads() || (!cluster.loaded() && !cluster.failure())) continue;
      cluster.leader().Kill();
      if (!cluster.loaded()) {
        CheckFailure(cluster);
        continue;
      }
      CheckLoaded(cluster);
      if (cluster.limits().clone) continue;
      const Fence& sealed = *cluster.sealed();
      OutboxHistory history = WriterOf(sealed).history();
      history.CutAfter(sealed.last);
      mirror::Recovered claim{sealed.lineage, sealed.last, sealed.chain};
      if (bucket_ != nullptr) claim = {sealed.slot.lineage, sealed.last, sealed.chain, sealed};
      writers_.emplace_back(&site_,
                            mirror::Writer{.cluster = cluster.name(),
                                           .lineage = claim.lineage + 1,
                                           .claim = claim,
                                           .claim_only = dice_.Percent(15)},
                            std::move(history));
    }
  }

  // ---- Oracles ----

  // Returns the cluster that the fence names.
  WritingCluster* Owner() { return fence_.has_value() ? Find(fence_->cluster) : nullptr; }
  WritingCluster* Find(const std::string& name) {
    const auto found = std::ranges::find(
        writers_, name, [](const WritingCluster& one) { return one.writer().cluster; });
    return found == writers_.end() ? nullptr : &*found;
  }
  // Returns the cluster that has had the state of this fence.
  const WritingCluster& WriterOf(const Fence& fence) {
    return *Find(bucket_ != nullptr ? lineages_.at(fence.lineage) : fence.cluster);
  }

  void SeeFence(const Fence& fence) {
    if (site_.corrupt) return;
    if (world_->tracing()) world_->Trace("ots", "fence: " + FormatFence(fence));
    seals_.AfterChange(world_->now(), fence);
    const std::optional<Fence> before = std::exchange(fence_, fence);
    const WritingCluster* const owner = Owner();
    const bool claims = before && before->cluster != fence.cluster;
    if (owner == nullptr || fence.term > kForkTerm ||
        (claims && before->state != mirror::FenceState::kSealed)) {
      Violate("mirror", "a cluster has taken a mirror that is not its own: " + FormatFence(fence));
    }
    if (before && !claims &&
        (fence.term < before->term || fence.last < before->last ||
         (before->state == mirror::FenceState::kSealed) ||
         (fence.copy == before->copy && fence.checkpoint < before->checkpoint))) {
      Violate("mirror", Concat("the fence went back from ", FormatFence(*before), " to ",
                               FormatFence(fence)));
    }
    if (bucket_ != nullptr) return SeeSlot(fence);
    CheckBackfill(service_.tablestore(), fence);
    // Only these changes make a recovery depend on other rows than before.
    if (before && (before->checkpoint != fence.checkpoint || before->filling != fence.filling)) {
      CheckMirror();
    }
  }

  void SeeSlot(const Fence& fence) {
    lineages_[fence.lineage] = fence.cluster;
    backfilled_ = backfilled_ || fence.filling.has_value();
    CheckNewSlot(*bucket_, world_->now(), config_.node.mirror.upload_limits.bucket.retention,
                 store_clock_stepped_ ? std::optional(site_.wall()) : std::nullopt);
    CheckMirror();
    if (const Fence* const slot = bucket_->ChooseRetained(Mix64(world_->now().value))) {
      CheckRows("retention", *slot, service_.Read(slot).rows, /*newest=*/false);
      site_.probes->Hit(Probe::kMomentsRead);
    }
  }

  void CheckRows(const char* oracle, const Fence& fence, const kv::MemoryStore::Map& rows,
                 bool newest = true) {
    const WritingCluster& cluster = WriterOf(fence);
    if (newest && fence.last < cluster.promised()) {
      Violate(oracle, Concat("the mirror ends at ", fence.last, ", but ", cluster.promised(),
                             " was called mirrored"));
    }
    const size_t place = cluster.history().PlaceOf(fence.last);
    static const OutboxHistory::Entry none;
    const OutboxHistory::Entry& entry = place == 0 ? none : cluster.history().entries()[place - 1];
    if (fence.chain != entry.chain || fence.carried != entry.row) {
      Violate(oracle,
              "the fence has the chain or the totals of another state: " + FormatFence(fence));
    }
    std::string difference = FindDifference(entry.state, rows);
    if (!difference.empty()) Violate(oracle, std::move(difference));
  }

  void CheckMirror() {
    const MirrorImage image = service_.Read();
    CheckRows("mirror", image.fence, image.rows);
  }

  void CheckLoaded(const LoadingCluster& cluster) {
    site_.probes->Hit(Probe::kRecoveries);
    const auto& [position, time] = cluster.limits().target;
    const bool earlier = position.has_value() || time.has_value();
    const Fence& loaded = *cluster.sealed();
    CheckRows("recovery", loaded, cluster.rows(), !earlier && !cluster.limits().clone);
    if (cluster.limits().clone) site_.probes->Hit(Probe::kClones);
    if (!earlier) return;
    if (!cluster.limits().clone) site_.probes->Hit(Probe::kWentBack);
    const auto is_later = [&, target = cluster.limits().target](const outbox::OutboxRow& row) {
      return target.time ? row.wall > *target.time
                         : mirror::PositionOf(loaded.lineage, row.last) > *target.position;
    };
    // The last entry must be the last that is not later, of those that the mirror had.
    const auto& entries = WriterOf(loaded).history().entries();
    const size_t place = WriterOf(loaded).history().PlaceOf(loaded.last);
    const Fence& seen = bucket_->slots().at(loaded.revision).fence;
    const bool had_next =
        place < entries.size() &&
        (position.has_value() || (seen.lineage == loaded.lineage && seen.last > loaded.last));
    if ((place > 0 && is_later(entries[place - 1].row)) ||
        (had_next && !is_later(entries[place].row)) ||
        (position.has_value() && mirror::LineageOf(*position) != loaded.lineage)) {
      Violate("recovery", "another moment was loaded than the target: " + FormatFence(loaded));
    }
  }

  // Returns whether the mirror no longer promises what this cluster wants.
  bool IsExpired(const LoadingCluster& cluster) const {
    const auto& [position, time] = cluster.limits().target;
    const mirror::Floor& floor = fence_->slot.floor;
    if (backfilled_ && absl::StrContains(*cluster.failure(), "backfill")) return true;
    if (cluster.limits().clone && absl::StrContains(*cluster.failure(), "no longer retains"))
      return true;
    return (position.has_value() && *position < floor.position) ||
           (time.has_value() && *time < floor.changed);
  }

  void CheckFailure(const LoadingCluster& cluster) {
    const bool overtaken =
        !cluster.limits().clone && cluster.sealed() && fence_->cluster != cluster.sealed()->cluster;
    if (overtaken || cluster.failure()->starts_with("there is no mirror")) return;
    if (bucket_ != nullptr && IsExpired(cluster)) return;
    if (site_.clock_ahead > 0 && cluster.failure()->starts_with("the mirror cannot locate")) return;
    // Its leader may have been the only one to know of the seal.
    if (!cluster.limits().clone && !cluster.sealed() && fence_->lineage > 1) return;
    Violate("recovery", "failed: " + *cluster.failure());
  }

  // ---- The end ----

  void Await(const std::string& what, absl::FunctionRef<bool()> done) {
    if (!world_->RunUntil(kBound, done)) Violate("liveness", "without faults, " + what);
  }

  void Load() {
    const LoadingCluster& last = loaders_.emplace_back(&site_, NextName());
    Await("a recovery does not end", [&] { return last.loaded() || last.failure(); });
  }

  void KillAll() {
    for (WritingCluster& cluster : writers_) cluster.leader().Kill();
    for (LoadingCluster& cluster : loaders_) cluster.leader().Kill();
  }

  void ComeToRest() {
    // Recoveries that have sealed the mirror go on. The operator stops the others.
    for (LoadingCluster& cluster : loaders_) {
      if (!cluster.sealed()) cluster.leader().Kill();
    }
    if (config_.faults.Has(FaultKind::kTablestoreLate) || bucket_ != nullptr || !loaders_.empty()) {
      world_->RunUntil(config_.tablestore.late_bound + kSecond / 2, [] { return false; });
    }
    const auto settled = [&] {
      ClaimLoaded();
      const auto leads = [](auto& cluster) { return cluster.leader().leads(); };
      if (!fence_.has_value() || std::ranges::any_of(loaders_, leads)) return false;
      if (fence_->state == mirror::FenceState::kOpen)
        return !leads(*Owner()) || Owner()->IsSynced();
      return std::ranges::none_of(writers_, [&](WritingCluster& one) {
        return one.writer().claim && leads(one) && one.status().phase != UploadPhase::kRefused;
      });
    };
    Await("the mirror does not become complete", settled);
    CheckMirror();
    CheckRefusalsExplained();
    const bool lives = fence_->state == mirror::FenceState::kOpen && Owner()->leader().leads();
    if (lives && dice_.Percent(10))
      bucket_ != nullptr ? CheckGarbageIsCollected() : CheckNothingIsLeft();
    if (lives && bucket_ != nullptr && config_.faults.Has(FaultKind::kStoreUnfit)) BecomeUnfit();
    if (lives && bucket_ != nullptr && dice_.Percent(10)) return LoseObjects();
    if (!lives || dice_.Percent(20)) LoseEverything();
  }

  // This is how the masters learn that they were replaced or rolled back.
  void CheckRefusalsExplained() {
    for (const WritingCluster& cluster : intruders_) {
      const mirror::UploadStatus status = cluster.status();
      const WritingCluster* const original = Find(cluster.writer().cluster);
      if (status.phase != UploadPhase::kRefused ||
          (original != nullptr && original->writer().lineage != cluster.writer().lineage))
        continue;
      if (status.rival_lineage == 0 && status.found_ahead == 0)
        Violate("mirror", "a refusal names neither a rival nor a rollback: " + status.problem);
    }
  }

  // The writer must notice that, and repair the mirror.
  void LoseObjects() {
    world_->RunUntil(20 * kSecond, [] { return false; });  // deposed leaders end
    if (dice_.Percent(50)) return RestoreOlderCopy();
    const mirror::CheckpointId lost = fence_->manifest;
    if (lost.writer == 0 || config_.node.mirror.upload_limits.bucket.retention > kBound) return;
    std::vector<std::string> names = {mirror::ManifestName(lost)};
    const auto manifest = mirror::DecodeManifest(bucket_->objects().at(names.front()).body);
    for (const mirror::TableRef& table : manifest->tables)
      names.push_back(mirror::TableName(table.id));
    const std::string name = names[dice_.Between(0, names.size() - 1)];
    world_->Trace("!bucket", name + " is lost");
    bucket_->objects().erase(name);
    site_.corrupt = true;
    Await("a lost checkpoint is not replaced",
          [&] { return bucket_->slots().rbegin()->second.fence.manifest != lost; });
    LoseEverything();
  }

  // The writer's next slots leave a gap behind them.
  void RestoreOlderCopy() {
    auto copy = bucket_->objects();
    const auto write = [&] {
      Owner()->Write(dice_.Between(0, UINT64_MAX));
      Await("the mirror does not go on", [&] { return Owner()->IsSynced(); });
    };
    write();
    world_->RunUntil(dice_.Between(0, 40 * kSecond), [] { return false; });
    world_->Trace("!bucket", "an older copy is restored");
    // A probe that loses its object fails, and says so.
    for (const auto& object : bucket_->objects()) {
      if (object.first.starts_with(mirror::kProbeFolder)) copy.insert(object);
    }
    bucket_->objects() = std::move(copy);
    site_.corrupt = true;
    write();
    world_->RunUntil(2 * config_.node.mirror.upload_limits.bucket.check_interval,
                     [] { return false; });
    Await("the mirror is not repaired", [&] { return Owner()->IsSynced(); });
    LoseEverything();
  }

  void LoseEverything() {
    KillAll();
    Load();
    if (!loaders_.back().loaded()) Violate("recovery", "failed: " + *loaders_.back().failure());
    CheckLoaded(loaders_.back());
  }

  // Tombstones, applied runs and earlier copies go away by themselves.
  void CheckNothingIsLeft() {
    const mirror::UploadLimits& limits = config_.node.mirror.upload_limits;
    const auto find_leftover = [&]() -> std::string {
      for (const ots::Row& row :
           ReadTable(service_.tablestore(), mirror::DataTableOf(fence_->copy))) {
        if (!mirror::DecodeDataRow(row)->value.has_value()) return "a tombstone";
      }
      const auto tables = ots::ReadListTable(service_.tablestore()->Look(ots::ListTable()).body);
      if (tables->size() > 2) return "the table of an earlier copy";
      if (limits.keep_runs > 0) return "";
      for (const ots::Row& row : ReadTable(service_.tablestore(), mirror::kJournalTable)) {
        // The parts of an unfinished run stay until the next run is applied.
        const auto part = mirror::DecodeJournalRow(row);
        if (!part.ok()) continue;
        if (part->copy != fence_->copy || part->first <= fence_->last) return "an applied run";
      }
      return "";
    };
    for (int round = 0; !find_leftover().empty(); ++round) {
      if (round == 5) Violate("mirror", find_leftover() + " is never removed");
      world_->RunUntil(limits.late_landing_bound, [] { return false; });
    }
    CheckMirror();
  }

  void CheckGarbageIsCollected() {
    if (config_.node.mirror.upload_limits.bucket.retention > kBound) return;
    // An idle mirror, too, passes on.
    const uint64_t revision = fence_->revision;
    const auto collected = [&] {
      const mirror::Floor& floor = fence_->slot.floor;
      return floor.revision >= revision && floor.manifest == fence_->manifest &&
             FindGarbage(bucket_).empty();
    };
    Await("garbage stays in the bucket", collected);
  }

  bool IsUnfit(const WritingCluster& cluster) const {
    return absl::StrContains(cluster.status().problem, "cannot hold a mirror");
  }

  void SetUpOnUnfitStore() {
    world_->FreezeFaults();
    site_.probes->Hit(Probe::kUnfitStores);
    bucket_->set_condition(dice_.Percent(50) ? MirrorBucket::Condition::kRacy
                                             : MirrorBucket::Condition::kIgnored);
    world_->RunUntil(kBound, [&] { return fence_.has_value(); });
    if (fence_.has_value() || !IsUnfit(writers_.front()))
      Violate("mirror", "a store that ignores the condition is not refused");
  }

  // Somebody turns versioning on, and later off again.
  void BecomeUnfit() {
    if (config_.node.mirror.upload_limits.bucket.probe_interval > kBound) return;
    world_->RunUntil(20 * kSecond, [] { return false; });  // deposed leaders end
    bucket_->set_condition(MirrorBucket::Condition::kIgnored);
    Await("the probe does not run again", [&] { return IsUnfit(*Owner()); });
    Owner()->Write(1);
    world_->RunUntil(3 * kSecond, [] { return false; });
    if (fence_->last == Owner()->history().last())
      Violate("mirror", "a leader appends to a store that has failed the probe");
    bucket_->set_condition(MirrorBucket::Condition::kHonored);
    // A lost race counts for the whole term, because the next probe could pass by luck.
    if (Owner()->status().phase == UploadPhase::kRefused) Owner()->Elect();
    Await("the mirror does not go on in a store that is fit again",
          [&] { return Owner()->IsSynced(); });
  }

  // A recovery is right or fails. Its error names the object, and offers only what can be loaded.
  void LoadCorruptBucket() {
    const std::string name = TamperWithObject(bucket_, &dice_);
    world_->Trace("!bucket", name + " is damaged");
    // Nothing tells of a newest slot that is gone.
    const bool shorter = !bucket_->objects().contains(mirror::SlotName(fence_->revision));
    const auto load = [&](mirror::RecoveryTarget target) -> const LoadingCluster& {
      const LoadingCluster& last =
          loaders_.emplace_back(&site_, NextName(), target, /*clone=*/true);
      Await("a recovery does not end", [&] { return last.loaded() || last.failure(); });
      if (last.loaded())
        CheckRows("corruption", *last.sealed(), last.rows(), !shorter && !target.position);
      return last;
    };
    const std::string failure = load({}).failure().value_or("");
    if (failure.empty() || shorter) return;
    if (!absl::StrContains(failure, name))
      Violate("corruption", Concat("the error does not name ", name, ": ", failure));
    const std::optional<uint64_t> offer = FindPosition(failure, "last good position is ");
    if (!offer.has_value() || absl::StrContains(failure, "move that object away")) return;
    const LoadingCluster* second = &load({.position = offer});
    // If the object is the first of its lineage, only the refusal knows what came before.
    if (const auto next = FindPosition(second->failure().value_or(""), "position before it is "))
      second = &load({.position = next});
    site_.probes->Hit(Probe::kLastGoodLoaded, second->loaded() ? 1 : 0);
    if (!second->loaded() && !backfilled_ && fence_->slot.branched == 0)
      Violate("corruption", Concat("after: ", failure, "; then: ", *second->failure()));
  }

  // A corrupt mirror must not crash or hang a master. The loader must notice a corrupt journal;
  // other rows are checked by the namespace.
  void LoadCorruptMirror() {
    KillAll();
    world_->FreezeFaults();
    world_->director().BeginPhase(RunPhase::kRest);
    world_->RunUntil((bucket_ != nullptr ? 30 : 6) * kSecond,
                     [] { return false; });  // deposed leaders end, too
    site_.corrupt = true;
    if (bucket_ != nullptr) return LoadCorruptBucket();
    const Tampering tampering = TamperWithMirror(service_.tablestore(), &dice_);
    world_->Trace("!ots", tampering.text);
    // So must the reader of 'nameraft mirror verify' and 'nameraft history'.
    std::optional<MirrorImage> image;
    const std::optional<Violation> seen = CatchViolation([&] { image = service_.Read(); });
    if (seen && seen->oracle == "check") Violate(seen->oracle, seen->text);
    if (image && tampering.in_journal) CheckRows("corruption", image->fence, image->rows);
    const bool uploads = dice_.Percent(30);
    if (uploads || tampering.unreadable) {
      if (uploads) Owner()->Elect();
      if (!uploads) loaders_.emplace_back(&site_, NextName());
      world_->RunUntil(2 * kSecond, [] { return false; });
      return;
    }
    Load();
    if (loaders_.back().loaded() && tampering.in_journal) CheckLoaded(loaders_.back());
  }

  World* const world_;
  const RunConfig& config_;
  MirrorService service_;
  MirrorBucket* const bucket_;  // null with Tablestore
  MirrorSite site_;
  Dice dice_;
  SealOracle seals_;
  std::optional<Fence> fence_;
  bool store_clock_stepped_ = false, backfilled_ = false;
  std::map<uint64_t, std::string> lineages_;  // with their clusters
  uint64_t clusters_ = 0;
  std::list<WritingCluster> writers_, intruders_;
  std::list<LoadingCluster> loaders_;
};

}  // namespace

void RunMirrorTier(World* world, Probes* probes, const RunConfig& config) {
  MirrorRun(world, probes, config).Go();
}

}  // namespace jfs::sim
