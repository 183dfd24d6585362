#include "sim/mirror_tier/mirror_run.h"

#include <algorithm>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "core/mirror/tablestore/tables.h"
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

enum MirrorActor : uint64_t { kWriter, kBackfiller, kRecoverer, kIntruder };

class MirrorRun {
 public:
  MirrorRun(World* world, Probes* probes, const RunConfig& config)
      : world_(world),
        config_(config),
        tablestore_(world, probes, config.tablestore),
        site_{world, probes, &tablestore_, &config},
        dice_(world, DecisionKey::Of(6200)),
        seals_(config.node.mirror.load_limits.quiet_time) {}

  void Go() {
    tablestore_.WatchFence([this](const Fence& fence) { SeeFence(fence); });
    world_->director().BeginPhase(RunPhase::kStart);
    const uint64_t keys = dice_.Between(2, 12);
    writers_.emplace_back(&site_, mirror::Writer{.cluster = NextName()}, OutboxHistory(0, keys));
    world_->After(config_.nemesis_interval, [this] { Strike(1); });
    // In most runs, the faults are for what comes after the set-up.
    const bool waits = dice_.Percent(90);
    world_->RunUntil(waits ? 10 * kSecond : 0, [&] { return writers_.front().admitted(); });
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
    const uint64_t recoveries = dice_.Percent(30) ? dice_.Between(1, 2) : 0;
    plan(kRecoverer, recoveries, &MirrorRun::Recover);
    if (recoveries > 0) length += 2 * config_.node.mirror.load_limits.quiet_time;
    plan(kWriter, dice_.Between(1, 10) + length / kSecond, &MirrorRun::Write);
    plan(kBackfiller, dice_.Percent(35) ? dice_.Between(1, 2) : 0, &MirrorRun::Backfill);
    plan(kIntruder, dice_.Percent(15) ? 1 : 0, &MirrorRun::Intrude);
    return length;
  }

  void Write(Dice* dice) {
    for (WritingCluster& cluster : writers_) cluster.Write(dice->Between(0, UINT64_MAX));
  }

  void Backfill(Dice*) {
    if (WritingCluster* const owner = Owner()) owner->BeginBackfill("");
  }

  // The operator may be wrong about the cluster that has the mirror: it can be dead, away or well.
  void Recover(Dice* dice) {
    loaders_.emplace_back(&site_, NextName());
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
      const Duration time = dice.Between(10 * kMillisecond, 3 * kSecond);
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
      const Fence& sealed = *cluster.sealed();
      OutboxHistory history = HistoryOf(sealed);
      history.CutAfter(sealed.last);
      writers_.emplace_back(&site_,
                            mirror::Writer{.cluster = cluster.name(),
                                           .lineage = sealed.lineage + 1,
                                           .claim = {{sealed.lineage, sealed.last, sealed.chain}}},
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
  const OutboxHistory& HistoryOf(const Fence& fence) { return Find(fence.cluster)->history(); }

  void SeeFence(const Fence& fence) {
    if (corrupt_) return;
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
    CheckBackfill(&tablestore_, fence);
    // Only these changes make a recovery depend on other rows than before.
    if (before && (before->checkpoint != fence.checkpoint || before->filling != fence.filling)) {
      CheckMirror();
    }
  }

  void CheckRows(const char* oracle, const Fence& fence, const kv::MemoryStore::Map& rows) {
    const WritingCluster& cluster = *Find(fence.cluster);
    if (fence.last < cluster.promised()) {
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
    const MirrorImage image = ReadMirror(&tablestore_);
    CheckRows("mirror", image.fence, image.rows);
  }

  void CheckLoaded(const LoadingCluster& cluster) {
    site_.probes->Hit(Probe::kRecoveries);
    CheckRows("recovery", *cluster.sealed(), cluster.rows());
  }

  void CheckFailure(const LoadingCluster& cluster) {
    const bool overtaken = cluster.sealed() && fence_->cluster != cluster.sealed()->cluster;
    if (overtaken || cluster.failure()->starts_with("there is no mirror")) return;
    // Its leader may have been the only one to know of the seal.
    if (!cluster.sealed() && fence_->lineage > 1) return;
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
    if (config_.faults.Has(FaultKind::kTablestoreLate) || !loaders_.empty()) {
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
    const bool lives = fence_->state == mirror::FenceState::kOpen && Owner()->leader().leads();
    if (lives && dice_.Percent(10)) CheckNothingIsLeft();
    if (!lives || dice_.Percent(20)) LoseEverything();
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
      for (const ots::Row& row : ReadTable(&tablestore_, mirror::DataTableOf(fence_->copy))) {
        if (!mirror::DecodeDataRow(row)->value.has_value()) return "a tombstone";
      }
      const auto tables = ots::ReadListTable(tablestore_.Look(ots::ListTable()).body);
      if (tables->size() > 2) return "the table of an earlier copy";
      if (limits.keep_runs > 0) return "";
      for (const ots::Row& row : ReadTable(&tablestore_, mirror::kJournalTable)) {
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

  // A corrupt mirror must not crash or hang a master. The loader must notice a corrupt journal;
  // other rows are checked by the namespace.
  void LoadCorruptMirror() {
    KillAll();
    world_->FreezeFaults();
    world_->director().BeginPhase(RunPhase::kRest);
    world_->RunUntil(6 * kSecond, [] { return false; });  // deposed leaders end, too
    corrupt_ = true;
    const Tampering tampering = TamperWithMirror(&tablestore_, &dice_);
    world_->Trace("!ots", tampering.text);
    // So must the reader of -metaVerify and -history.
    std::optional<MirrorImage> image;
    const std::optional<Violation> seen = CatchViolation([&] { image = ReadMirror(&tablestore_); });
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
  Tablestore tablestore_;
  MirrorSite site_;
  Dice dice_;
  SealOracle seals_;
  std::optional<Fence> fence_;
  bool corrupt_ = false;
  uint64_t clusters_ = 0;
  std::list<WritingCluster> writers_, intruders_;
  std::list<LoadingCluster> loaders_;
};

}  // namespace

void RunMirrorTier(World* world, Probes* probes, const RunConfig& config) {
  MirrorRun(world, probes, config).Go();
}

}  // namespace jfs::sim
