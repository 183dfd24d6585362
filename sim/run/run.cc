#include "sim/run/run.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

#include "core/mirror/fence.h"
#include "core/mirror/position.h"
#include "core/ns/namespace.h"
#include "core/ns/recovery/fsck.h"
#include "sim/block_store/block_store.h"
#include "sim/blocks/check_objects.h"
#include "sim/blocks/pipeline_run.h"
#include "sim/bucket_tier/bucket_run.h"
#include "sim/cluster/process.h"
#include "sim/directory_tier/directory_run.h"
#include "sim/migration_tier/migration_run.h"
#include "sim/mirror_store/mirror_service.h"
#include "sim/mirror_tier/mirror_run.h"
#include "sim/namespace_tier/namespace_run.h"
#include "sim/operator_tier/operator.h"
#include "sim/oracle/seal_oracle.h"
#include "sim/oracle/search_checker.h"
#include "sim/run/check_recovery.h"
#include "sim/run/generation.h"
#include "sim/world/shrunk_knobs.h"
#include "sim/world/world.h"

namespace jfs::sim {
namespace {

// A run with more events than this is in an endless loop.
constexpr uint64_t kMostEvents = 20'000'000;
constexpr uint64_t kSearchSteps = 2'000'000;
constexpr uint64_t kSearchOperations = 300;
constexpr Duration kTransactionLock = 60 * kSecond;
constexpr Duration kTreeInterval = 10 * kSecond;

// Thrown at RunHooks::until.
struct GivenUp {};

class Run {
 public:
  Run(const RunConfig& config, std::ostream* trace, const RunHooks& hooks, RunResult* result)
      : config_(config),
        hooks_(hooks),
        result_(result),
        world_(config.options.seed, config.faults, trace, hooks.timeline),
        service_(&world_, &result->probes, config.tablestore, /*in_bucket=*/false),
        store_(&world_, &result->probes, config.blocks) {
    for (const Branch branch : config.options.branches) world_.AddBranch(branch);
    if (config.options.schedule) world_.director().Replay(*config.options.schedule);
  }

  void Go() {
    if (config_.losses > 0 || config_.begins_with_raft || config_.backfill_after > 0) WatchFence();
    world_.director().BeginPhase(RunPhase::kStart);
    const ShrunkKnobs knobs(&world_, &result_->probes);
    Begin(config_.begins_with_raft ? Backend::kRaft : config_.options.backend);
    if (config_.begins_with_raft) MoveToJournal();
    BeDangerous(RunPhase::kFaults, config_.safety_time, config_.longest_safety_time,
                config_.operations);
    if (config_.options.bugs.Has(PlantedBug::kCanary)) {
      Violate("canary", "planted: proves that failures are reported");
    }
    for (int loss = 0; loss < config_.losses; ++loss) {
      const RunPhase phase = loss == 0 ? RunPhase::kLoss : RunPhase::kSecondLoss;
      if (!current_->Settled() || !Uploading()) break;
      if (planned() != nullptr && !planned()->phases.contains(phase)) continue;
      world_.director().BeginPhase(phase);
      LoseAndRecover();
      BeDangerous(loss == 0 ? RunPhase::kFaultsAfterLoss : RunPhase::kFaultsAfterSecondLoss,
                  config_.later_safety_time, 3 * config_.later_safety_time, 0);
    }
    const std::vector<NodeId> healed = HealQuorum();
    MakeProgress(RunPhase::kHealed, healed);
    if (current_->cluster().journal() != nullptr) LoseAllDisks(healed);
    if (current_->cluster().mixed()) {
      current_->upgrader().Finish();
      MakeProgress(RunPhase::kLastChange, healed);
    }
    world_.director().BeginPhase(RunPhase::kRest);
    ComeToRest(healed);
    CheckMirror();
    CheckSearchHistory();
    if (current_->cluster().journal() == nullptr)
      CheckIdleLog(healed[Draw(22, 0, healed.size() - 1)]);
  }

  void Report() {
    result_->fingerprint = world_.fingerprint();
    result_->virtual_time = world_.now();
    result_->events = world_.events_run();
    for (const auto& generation : generations_) {
      result_->acknowledged += generation->acknowledged();
      result_->check_failures += generation->cluster().process_check_failures();
    }
    if (current_ != nullptr) result_->mutations = current_->cluster().history().mutations();
    if (result_->violation) result_->schedule = world_.director().Recorded();
  }

 private:
  const Schedule* planned() { return world_.director().planned(); }

  Generation* Add(const node::MirrorConfig& mirror, Backend backend = Backend::kRaft) {
    const bool searched = config_.search_history && generations_.empty();
    generations_.push_back(std::make_unique<Generation>(
        &world_, &result_->probes, backend == Backend::kOts ? WithJournal(config_) : config_,
        generations_.size(), mirror, config_.upload ? &service_ : nullptr, &store_,
        searched ? &search_history_ : nullptr));
    if (current_ != nullptr) generations_.back()->GoOnFrom(*current_);
    return generations_.back().get();
  }

  void WatchFence() {
    const Duration quiet = config_.node.mirror.load_limits.quiet_time;
    SealOracle oracle(quiet * (1'000'000 - kMaxClockRatePpm) / 1'000'000);
    service_.WatchFence([this, oracle](const mirror::Fence& fence) mutable {
      oracle.AfterChange(world_.now(), fence);
      CheckBackfill(service_.tablestore(), fence);
    });
  }

  void Begin(Backend backend) {
    current_ = Add(config_.node.mirror, backend);
    current_->Start();
  }

  bool Uploading() const {
    const ns::MirrorState state = current_->cluster().history().state().mirror().record.state;
    return state != ns::MirrorState::kUndecided && state != ns::MirrorState::kOff;
  }

  uint64_t Draw(uint64_t what, uint64_t low, uint64_t high) const {
    return world_.Between(Stream::kOracle, DecisionKey::Of(600, generations_.size(), what), low,
                          high);
  }

  void Advance() {
    if (!world_.RunNext()) Violate("liveness", "nothing is left to happen");
    if (world_.events_run() > kMostEvents) {
      Violate("liveness", absl::StrCat("more than ", kMostEvents, " events: a loop"));
    }
    if (world_.now() >= next_tree_) {
      next_tree_ = world_.now() + kTreeInterval;
      current_->cluster().history().CheckTree();
      CheckContents();
    }
    if (search_history_.size() >= kSearchOperations) current_->StopSearching();
    CallHooks();
  }

  void CallHooks() {
    if (world_.now() > hooks_.until) throw GivenUp{};
    const std::vector<Probe>& hits = result_->probes.first_hits();
    while (hooks_.on_first_hit && !world_.frozen() && hits_told_ < hits.size()) {
      // Other events of this microsecond have run already.
      const uint64_t at = world_.now().value + 1;
      if (const auto salt = hooks_.on_first_hit(hits[hits_told_++], at))
        world_.AddBranch({at, *salt});
    }
  }

  // All objects must exist that the newest state needs, and those that a recovery would need now.
  void CheckContents() {
    const ns::RecoveryState recovery = current_->cluster().history().state().recovery().state;
    // While a recovery loads rows, some are missing.
    if (config_.data_servers == 0 || recovery == ns::RecoveryState::kLoading) return;
    const NamedObjects objects =
        CheckObjects("the namespace", current_->cluster().history().MirroredRows(), store_);
    result_->probes.Hit(Probe::kObjectsChecked, objects.needed.size());
    result_->probes.Hit(Probe::kObjectsMoved, ledger_.Check(current_->number(), objects, store_));
    if (!config_.upload || !Uploading()) return;
    const NamedObjects mirrored = CheckObjects("the mirror", service_.Read().rows, store_);
    for (const auto& [name, died] : objects.dead) {
      if (mirrored.needed.contains(name)) result_->probes.Hit(Probe::kDeathsWithheld);
    }
  }

  // Uploads that no master ever heard of stay in the store. So do objects whose deletion was late.
  void CountUseless() {
    if (config_.data_servers == 0) return;
    const NamedObjects known = FindObjects(current_->cluster().history().MirroredRows());
    result_->probes.Hit(Probe::kOrphans, CountOrphans(known, store_));
  }

  void AdvanceUntil(Micros until) {
    // There is always a next event, because clients make calls and leaders send heartbeats.
    while (world_.now() < until) Advance();
  }

  // In a replay, lets the phase take its time. Returns whether that is all there is to do.
  bool ReplayPhase(RunPhase phase) {
    if (planned() == nullptr) return false;
    if (const auto found = planned()->phases.find(phase); found != planned()->phases.end()) {
      AdvanceUntil(world_.director().phase_began() + found->second);
    }
    world_.director().EndPhase();
    return phase < RunPhase::kHealed ||
           planned()->phases.upper_bound(phase) != planned()->phases.end();
  }

  void BeDangerous(RunPhase phase, Duration least, Duration longest, uint64_t operations) {
    current_->StartClients();
    world_.director().BeginPhase(phase);
    if (ReplayPhase(phase)) return;
    const Micros begin = world_.now();
    while (world_.now() < begin + least ||
           (current_->acknowledged() < operations && world_.now() < begin + longest)) {
      Advance();
    }
  }

  // ---- Masters whose log is in Tablestore ----

  // A cluster with Raft works for a while, and ends. Masters without Raft go on with its mirror.
  void MoveToJournal() {
    Generation* const before = current_;
    before->StartClients();
    AdvanceUntil(world_.now() + config_.later_safety_time);
    // With a small outbox, their load could keep the mirror stale.
    if (before->cluster().mirrored() == 0) before->StopClients();
    Await("a first change in the mirror", [&] { return before->cluster().mirrored() > 0; });
    before->Destroy();
    node::MirrorConfig recovering = config_.node.mirror;
    recovering.recovery = true;
    current_ = Add(recovering, Backend::kOts);
    current_->cluster().history().RecoverFrom(&before->cluster().history());
    current_->Start();
    Await("a log in Tablestore", [&] { return current_->Settled(); });
    const uint64_t last = service_.MirrorFence()->kept_after;
    CheckNothingMirroredIsLost(last, *before);
    CompareRows("recovery", before->cluster().history().MirroredRowsAt(last),
                current_->cluster().history().MirroredRowsAt(last));
    result_->probes.Hit(Probe::kMovesToJournal);
    // The key does no harm as long as no other cluster recovers.
    if (config_.losses > 0) current_->Reconfigure(config_.node.mirror);
  }

  // Goes on until `reached` is true. If that takes long, the masters are spared until then.
  // Some networks and services are too bad even so. Then all faults end.
  template <typename Condition>
  void Await(const char* what, Condition reached) {
    const Micros begin = world_.now();
    while (!reached()) {
      Advance();
      current_->nemesis().Spare(world_.now() > begin + config_.recovery_danger);
      if (world_.now() > begin + config_.recovery_bound / 2) world_.FreezeFaults();
      if (world_.now() > begin + 2 * config_.recovery_bound) {
        Violate("liveness",
                absl::StrCat("in vain, the run waits for ", what, ". ", current_->StatusTable()));
      }
    }
    current_->nemesis().Spare(false);
  }

  // Each run ends with the loss of all machines, while clients write.
  void LoseAllDisks(const std::vector<NodeId>& healed) {
    // Only a leader that stays for so long deletes runs. Then new masters need the data table.
    const Duration remembered = config_.node.limits.retry_cache_millis * kMillisecond;
    const bool waits = remembered < config_.progress_bound && Draw(20, 0, 1) == 0;
    const bool old_copies = waits && config_.faults.Has(FaultKind::kOldCopy);
    if (old_copies) {
      current_->nemesis().CopyAllDisks();
      MakeProgress(RunPhase::kDisksCopied, healed);
    }
    world_.director().EndPhase();
    if (waits) AdvanceUntil(world_.now() + remembered * 5 / 4);
    current_->nemesis().LoseAllDisks(old_copies);
    // In the middle of the load, and longer than any call is repeated.
    if (config_.faults.Has(FaultKind::kTablestoreOutage))
      service_.tablestore()->PlanOutage(Draw(21, 0, 15), 12 * kSecond);
    MakeProgress(RunPhase::kLastChange, healed);
  }

  // ---- The loss of a cluster, and the recovery ----

  void LoseAndRecover() {
    Generation* const lost = current_;
    result_->probes.Hit(Probe::kFullLosses);
    enum : uint64_t { kDies, kSleeps, kLivesOn };
    const uint64_t fate = Draw(1, kDies, kLivesOn);
    if (fate == kDies) lost->Destroy();
    if (fate == kSleeps) lost->FallAsleep();
    if (fate == kLivesOn) {
      // A recovery that was started by mistake or too early. It must wait.
      if (Draw(4, 0, 1) == 0) lost->StopClients();
      lost->nemesis().Stop();
      lost->nemesis().HealAll();
    }
    node::MirrorConfig recovering = config_.node.mirror;
    recovering.upload = recovering.wait = false;
    recovering.recovery = true;
    std::vector<Generation*> racers;
    const uint64_t count = Draw(2, 0, 3) == 0 ? 2 : 1;
    for (uint64_t i = 0; i < count; ++i) {
      racers.push_back(Add(recovering));
      racers.back()->cluster().history().RecoverFrom(&lost->cluster().history());
    }
    if (fate == kLivesOn) {
      RecoverTooEarly(lost, racers);
      lost->Destroy();
    } else {
      for (Generation* racer : racers) racer->Start();
    }
    current_ = racers.front();
    for (Generation* racer : racers) AwaitRecovery(racer, *lost);
    if (fate == kSleeps) {
      lost->WakeUp();
      result_->probes.Hit(Probe::kSleepersWoken);
    }
    Claim(racers);
    if (fate == kSleeps) lost->Destroy();
  }

  // Starts the recoveries while the cluster still lives.
  void RecoverTooEarly(Generation* lost, const std::vector<Generation*>& racers) {
    current_ = lost;
    const raft::Term term = TermOf(*lost);
    const std::optional<mirror::Fence> fence = service_.MirrorFence();
    for (Generation* racer : racers) racer->Start();
    // Then the writer comes back at about the time of the seal.
    const bool cut_off =
        world_.Fault(FaultKind::kNetPartition, DecisionKey::Of(601, lost->number()), {2, 3}, 601);
    const Micros back = world_.now() + (cut_off ? Draw(5, 3 * kSecond, 9 * kSecond) : 0);
    for (const NodeId node : lost->cluster().nodes()) lost->cluster().CutTablestore(node, back);
    AdvanceUntil(back + Draw(3, 5, 15) * kSecond);
    // A living writer can look dead if requests to Tablestore fail, if one leader follows the
    // other, or if a lock of a dead leader keeps the present one from the fence. Then its mirror
    // may be sealed, which does no harm. A cluster that has given up its mirror as stale does not
    // write to it any more.
    const bool sealed = std::any_of(racers.begin(), racers.end(), [](Generation* racer) {
      return racer->cluster().history().state().recovery().state != ns::RecoveryState::kNone;
    });
    // Without Raft, a change of the leader takes longer than the quiet time of these runs.
    const bool writes =
        lost->cluster().journal() == nullptr &&
        lost->cluster().history().state().mirror().record.state == ns::MirrorState::kOn &&
        fence.has_value() && fence->term == term.value && TermOf(*lost) == term;
    if (sealed && writes && !cut_off && !TablestoreFails()) {
      Violate("recovery", "a mirror was sealed under a cluster that lives");
    }
    result_->probes.Hit(sealed ? Probe::kSealedAlive : Probe::kSealsWaited);
  }

  // Returns the term of the last leader that has committed something.
  static raft::Term TermOf(const Generation& cluster) {
    const CommittedHistory& history = cluster.cluster().history();
    return history.last() == 0 ? raft::Term() : history.at(history.last()).committed_in;
  }

  bool TablestoreFails() {
    using enum FaultKind;
    for (const FaultKind kind : {kTablestoreOutage, kTablestoreThrottle, kTablestoreError,
                                 kTablestoreLate, kTablestoreLost, kTablestorePartial}) {
      if (world_.Possible(kind)) return true;
    }
    // These are rare, and excuse a seal only if they have struck lately.
    const Schedule past = world_.director().Recorded();
    return std::any_of(past.incidents.begin(), past.incidents.end(), [&](const Incident& one) {
      const bool recent = one.phase == past.phases.rbegin()->first ||
                          one.at + 10 * kSecond > past.phases.at(one.phase);
      return recent && (one.fault == kTablestoreSlow || one.fault == kTablestoreDenied ||
                        one.fault == kTablestoreGarbled || one.fault == kCallPause);
    });
  }

  void AwaitRecovery(Generation* racer, const Generation& lost) {
    const auto state = [&] { return racer->cluster().history().state().recovery().state; };
    const Micros begin = world_.now();
    bool calm = false;
    while (state() != ns::RecoveryState::kFinished) {
      Advance();
      if (state() == ns::RecoveryState::kFailed) {
        Violate("recovery",
                absl::StrCat("failed: ", racer->cluster().history().state().recovery().failure));
      }
      if (!calm && world_.now() > begin + config_.recovery_danger) {
        calm = true;
        racer->nemesis().Stop();
        racer->nemesis().HealAll();
      }
      if (world_.now() > begin + config_.recovery_bound) {
        Violate("liveness", absl::StrCat("a recovery does not end. ", racer->StatusTable()));
      }
    }
    if (!calm) racer->nemesis().Stop();
    racer->nemesis().HealAll();
    CheckRecovered(*racer, lost, store_, &result_->probes);
  }

  // Ends recovery mode. One of the clusters gets the mirror; the others do not go on.
  void Claim(const std::vector<Generation*>& racers) {
    node::MirrorConfig normal = config_.node.mirror;
    normal.upload = Draw(10, 0, 4) != 0;
    normal.wait = normal.wait && normal.upload;
    normal.recovery = false;
    const bool disagree = Draw(11, 0, 2) == 0;
    for (Generation* racer : racers) {
      const uint64_t odd = disagree ? Draw(12, 1, racer->cluster().nodes().size()) : 0;
      racer->Reconfigure(normal, odd);
    }
    if (disagree) {
      AdvanceUntil(world_.now() + 5 * kSecond);
      for (Generation* racer : racers) {
        if (racer->Settled())
          Violate("agreement",
                  "a mirror was claimed although one master is configured differently");
        racer->Reconfigure(normal);
      }
      result_->probes.Hit(Probe::kDisagreements);
    }
    const Micros limit = world_.now() + config_.recovery_bound;
    Generation* winner = nullptr;
    while (winner == nullptr) {
      Advance();
      for (Generation* racer : racers) {
        if (racer->Settled()) winner = racer;
      }
      if (world_.now() > limit) {
        Violate("liveness",
                absl::StrCat("no cluster claims the mirror. ", racers.front()->StatusTable()));
      }
    }
    current_ = winner;
    AdvanceUntil(world_.now() + 5 * kSecond);
    for (Generation* racer : racers) {
      if (racer == winner) continue;
      if (racer->Settled()) Violate("recovery", "two clusters have claimed one mirror");
      result_->probes.Hit(Probe::kClaimsLost);
      racer->Destroy();
    }
  }

  // ---- The end ----

  // If the cluster has not decided yet whether it has a mirror, it needs all its masters.
  std::vector<NodeId> HealQuorum() {
    if (current_->Settled()) return current_->nemesis().HealQuorum();
    world_.FreezeFaults();
    current_->nemesis().HealAll();
    return current_->cluster().nodes();
  }

  void MakeProgress(RunPhase phase, const std::vector<NodeId>& healed) {
    world_.director().BeginPhase(phase);
    if (ReplayPhase(phase)) return;
    // The clients of a replay have made their calls, so the operator's show the progress.
    if (planned() != nullptr) current_->StartOperator();
    const uint64_t operations = planned() != nullptr ? 0 : config_.operations;
    Micros limit = world_.now() + config_.progress_bound;
    // A new cluster first has to reach its mirror, and one without Raft always. A transaction of a
    // dead leader may still lock it.
    if (!current_->Settled() || current_->cluster().journal() != nullptr) {
      limit = limit + 2 * kTransactionLock;
    }
    const Micros last_limit = limit + 10 * config_.progress_bound;
    // Clients with contents can take most of a slow mirror, and their calls are not counted.
    const Micros end = last_limit + (config_.data_servers > 0 ? 10 * config_.progress_bound : 0);
    uint64_t caught_up = current_->ShortestLog(healed);
    const uint64_t goal = current_->writes_acknowledged() + config_.progress_writes;
    const auto acknowledged = [&] {
      uint64_t sum = 0;
      for (const auto& generation : generations_) sum += generation->acknowledged();
      return sum;
    };
    while (current_->writes_acknowledged() < goal || acknowledged() < operations) {
      Advance();
      if (world_.now() > limit && limit < last_limit && current_->ShortestLog(healed) > caught_up) {
        // A majority may need a follower that was far behind, and gets few entries in a message.
        caught_up = current_->ShortestLog(healed);
        limit = limit + config_.progress_bound;
      }
      if (world_.now() > limit && current_->writes_acknowledged() < goal) {
        Violate("liveness",
                absl::StrCat("a healed majority acknowledged ",
                             config_.progress_writes + current_->writes_acknowledged() - goal,
                             " of ", config_.progress_writes, " writes in ",
                             config_.progress_bound / kSecond, " s. ", current_->StatusTable()));
      }
      if (world_.now() > end) Violate("liveness", "progress, but far too slow");
    }
    AwaitRead(healed);
  }

  // Reads take another path than writes.
  void AwaitRead(const std::vector<NodeId>& healed) {
    const auto answered = std::make_shared<bool>();
    const Micros limit = world_.now() + 2 * kTransactionLock + config_.progress_bound;
    while (!*answered) {
      if (world_.now() > limit)
        Violate("liveness", "no read is answered. " + current_->StatusTable());
      for (const NodeId node : healed) {
        if (!current_->cluster().process(node).running()) continue;
        current_->cluster().SubmitLocally(
            node, ns::ReadRequest{1, MasterGroup::Superuser(), ns::GetSafeMode{}},
            [answered](const node::ClientReply* reply) {
              *answered |= reply != nullptr && reply->outcome == node::ClientReply::Outcome::kReply;
            });
      }
      for (const Micros again = world_.now() + kSecond; !*answered && world_.now() < again;)
        Advance();
    }
  }

  void ComeToRest(const std::vector<NodeId>& healed) {
    current_->StopClients();
    // Files whose writers have gone are closed when their leases run out.
    Micros limit = world_.now() + config_.rest_bound + config_.client_give_up_after +
                   2 * config_.node.file_leases.hard;
    // The transaction of a dead writer locks its partition for a minute. There can be two, one
    // after the other.
    if (config_.upload) limit = limit + 2 * kTransactionLock;
    // Absent data servers, recoveries that wait for them, and garbage each take up to a minute.
    if (config_.data_servers > 0) limit = limit + 5 * config_.rest_bound;
    const Micros last_limit = world_.now() + 10 * config_.rest_bound;
    uint64_t committed = current_->cluster().history().last();
    uint64_t mirrored = current_->MirrorProgress();
    while (!current_->AtRest(healed)) {
      current_->EndSafeMode();
      Advance();
      if (world_.now() > limit && limit < last_limit && current_->DeletesPending(healed) &&
          current_->cluster().history().last() > committed) {
        // A big subtree is deleted in steps of a few rows.
        committed = current_->cluster().history().last();
        limit = limit + config_.rest_bound;
      }
      if (world_.now() > limit && current_->MirrorProgress() != mirrored) {
        // With a slow service the mirror may take longer, as long as it makes progress.
        mirrored = current_->MirrorProgress();
        limit = limit + config_.rest_bound;
      }
      if (world_.now() > limit) {
        Violate("liveness",
                absl::StrCat("without clients, the healed nodes did not come to rest. ",
                             current_->StatusTable(), " ", current_->data_path().FindUnrest()));
      }
    }
    current_->cluster().history().CheckTree();
    CheckContents();
    current_->data_path().CheckAtRest();
    CountUseless();
    for (const NodeId node : healed) {
      if (!current_->cluster().IsMember(node)) continue;
      if (const JournalOracle* journal = current_->cluster().journal()) {
        journal->CheckRows(node, current_->cluster().process(node).state().store().contents());
      }
      const absl::StatusOr<std::vector<std::string>> findings =
          ns::Fsck(current_->cluster().process(node).state().store());
      if (!findings.ok() || !findings->empty()) {
        Violate("fsck",
                absl::StrCat("node ", node.value, ": ",
                             findings.ok() ? findings->front() : findings.status().ToString()));
      }
    }
  }

  // When all is at rest, the mirror must hold the same rows as the cluster. They are read as a
  // recovery would find them.
  void CheckMirror() {
    const ns::MirrorRecord& kept = current_->cluster().history().state().mirror().record;
    if (kept.state != ns::MirrorState::kOn) return;
    if (kept.begins != 0) result_->probes.Hit(Probe::kBackfillsCompared);
    const MirrorImage image = service_.Read();
    if (image.fence.last != current_->cluster().history().mutations()) {
      Violate("mirror", absl::StrCat("at rest the mirror has ", image.fence.last, " of ",
                                     current_->cluster().history().mutations()));
    }
    CompareRows("mirror", current_->cluster().history().MirroredRows(), image.rows);
  }

  void CheckIdleLog(NodeId node) {
    const Process& process = current_->cluster().process(node);
    const auto written = [&] { return std::pair(process.run(), process.status().raft.last_index); };
    if (!process.running() || !current_->cluster().IsMember(node)) return;
    const auto before = written();
    AdvanceUntil(world_.now() + kSecond);
    if (process.running() && written() == before) current_->cluster().CheckIdleLog(node);
  }

  void CheckSearchHistory() {
    if (!config_.search_history) return;
    const SearchVerdict verdict = SearchLinearization(search_history_, kSearchSteps);
    if (verdict == SearchVerdict::kLinearizable) result_->probes.Hit(Probe::kSearchChecks);
    if (verdict == SearchVerdict::kNotLinearizable) {
      std::string text =
          absl::StrCat("no order of ", search_history_.size(), " operations explains the answers:");
      for (const SearchOperation& operation : search_history_) {
        absl::StrAppend(&text, " ", Describe(operation), ";");
      }
      Violate("search", text);
    }
  }

  const RunConfig config_;
  const RunHooks& hooks_;
  size_t hits_told_ = 0;
  RunResult* result_;
  World world_;
  MirrorService service_;
  BlockStore store_;
  ObjectLedger ledger_;
  // All clusters are kept, because their events may still be in the queue.
  std::vector<std::unique_ptr<Generation>> generations_;
  Generation* current_ = nullptr;
  std::vector<SearchOperation> search_history_;
  Micros next_tree_;
};

RunResult RunPart(const RunConfig& config, std::ostream* trace, const RunHooks& hooks) {
  const RunOptions& options = config.options;
  World world(options.seed, config.faults, trace, hooks.timeline);
  if (options.schedule) world.director().Replay(*options.schedule);
  RunResult result;
  result.config =
      absl::StrCat("tier ", ToAbsl(NameOf(*options.part)), "; faults: ", config.faults.ToString());
  if (trace != nullptr) *trace << "seed " << options.seed << ": " << result.config << "\n";
  result.violation = CatchViolation([&] {
    world.director().BeginPhase(RunPhase::kStart);
    const ShrunkKnobs knobs(&world, &result.probes);
    if (options.part == Tier::kNamespace) RunNamespaceTier(&world, options.bugs);
    if (options.part == Tier::kMirror || options.part == Tier::kSlots)
      RunMirrorTier(&world, &result.probes, config);
    if (options.part == Tier::kMigration) RunMigrationTier(&world, options.bugs);
    if (options.part == Tier::kDirectory) RunDirectoryTier(&world);
    if (options.part == Tier::kBucket) RunBucketTier(&world, config);
    if (options.part == Tier::kOperator) RunOperatorTier(&world, &result.probes, config);
    if (options.part == Tier::kPipeline) RunPipelineTier(&world, &result.probes, config);
  });
  result.fingerprint = world.fingerprint();
  result.virtual_time = world.now();
  result.events = world.events_run();
  if (result.violation) result.schedule = world.director().Recorded();
  return result;
}

}  // namespace

RunResult RunSeed(const RunOptions& options, std::ostream* trace, const RunHooks& hooks) {
  const RunConfig config = DrawConfig(options);
  // That tier runs clusters.
  if (options.part && options.part != Tier::kJournal) return RunPart(config, trace, hooks);
  RunResult result;
  result.config = config.ToString();
  if (trace != nullptr) *trace << "seed " << options.seed << ": " << result.config << "\n";
  Run run(config, trace, hooks, &result);
  try {
    result.violation = CatchViolation([&] { run.Go(); });
  } catch (const GivenUp&) {
    // Nothing was violated until then.
  }
  run.Report();
  if (trace != nullptr && result.violation.has_value()) {
    *trace << "violation of " << result.violation->oracle << ": " << result.violation->text << "\n";
  }
  return result;
}

}  // namespace jfs::sim
