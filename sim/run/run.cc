#include "sim/run/run.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <ostream>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

#include "core/mirror/fence.h"
#include "core/ns/fsck.h"
#include "core/ns/namespace.h"
#include "sim/block_store/block_store.h"
#include "sim/blocks/check_objects.h"
#include "sim/cluster/process.h"
#include "sim/oracle/same_rows.h"
#include "sim/oracle/search_checker.h"
#include "sim/run/generation.h"
#include "sim/run/mirror_image.h"
#include "sim/tablestore/tablestore.h"
#include "sim/world/world.h"

namespace jfs::sim {
namespace {

// A run with more events than this is in an endless loop.
constexpr uint64_t kMostEvents = 20'000'000;
constexpr uint64_t kSearchSteps = 2'000'000;
constexpr uint64_t kSearchOperations = 300;
constexpr Duration kTransactionLock = 60 * kSecond;
constexpr Duration kTreeInterval = 10 * kSecond;
// Writes that a healed majority must acknowledge.
constexpr uint64_t kProgressWrites = 20;

class Run {
 public:
  Run(const RunConfig& config, std::ostream* trace, RunResult* result)
      : config_(config),
        result_(result),
        world_(config.options.seed, config.faults, trace),
        tablestore_(&world_, &result->probes, config.tablestore),
        store_(&world_, &result->probes, config.blocks) {}

  void Go() {
    Begin(config_.begins_with_raft ? Backend::kRaft : config_.options.backend);
    if (config_.begins_with_raft) MoveToJournal();
    current_->StartClients();
    BeDangerous(config_.safety_time, config_.longest_safety_time, config_.operations);
    if (config_.options.bugs.Has(PlantedBug::kCanary)) {
      Violate("canary", "planted: proves that failures are reported");
    }
    for (int loss = 0; loss < config_.losses; ++loss) {
      if (!current_->Settled() || !Uploading()) break;
      LoseAndRecover();
      current_->StartClients();
      BeDangerous(config_.later_safety_time, 3 * config_.later_safety_time, 0);
    }
    const std::vector<NodeId> healed = HealQuorum();
    MakeProgress(healed);
    if (current_->cluster().journal() != nullptr) LoseAllDisks(healed);
    ComeToRest(healed);
    CheckMirror();
    CheckSearchHistory();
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
  }

 private:
  Generation* Add(const node::MirrorConfig& mirror, Backend backend = Backend::kRaft) {
    const bool searched = config_.search_history && generations_.empty();
    generations_.push_back(std::make_unique<Generation>(
        &world_, &result_->probes, backend == Backend::kOts ? WithJournal(config_) : config_,
        generations_.size(), mirror, config_.upload ? &tablestore_ : nullptr, &store_,
        searched ? &search_history_ : nullptr));
    return generations_.back().get();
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
    const NamedObjects mirrored = CheckObjects("the mirror", ReadMirror(&tablestore_).rows, store_);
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

  void BeDangerous(Duration least, Duration longest, uint64_t operations) {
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
    const uint64_t last = tablestore_.MirrorFence()->kept_after;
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
    if (remembered < config_.progress_bound && Draw(20, 0, 1) == 0) {
      AdvanceUntil(world_.now() + remembered * 5 / 4);
    }
    current_->nemesis().LoseAllDisks();
    MakeProgress(healed);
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
      lost->StopClients();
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
      current_ = lost;
      const raft::Term term = TermOf(*lost);
      const std::optional<mirror::Fence> fence = tablestore_.MirrorFence();
      for (Generation* racer : racers) racer->Start();
      AdvanceUntil(world_.now() + Draw(3, 5, 15) * kSecond);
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
      if (sealed && writes && !TablestoreFails()) {
        Violate("recovery", "a mirror was sealed under a cluster that lives");
      }
      if (!sealed) result_->probes.Hit(Probe::kSealsWaited);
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

  // Returns the term of the last leader that has committed something.
  static raft::Term TermOf(const Generation& cluster) {
    const CommittedHistory& history = cluster.cluster().history();
    return history.last() == 0 ? raft::Term() : history.at(history.last()).committed_in;
  }

  bool TablestoreFails() const {
    for (const FaultKind kind :
         {FaultKind::kTablestoreOutage, FaultKind::kTablestoreThrottle, FaultKind::kTablestoreError,
          FaultKind::kTablestoreLate, FaultKind::kTablestoreLost, FaultKind::kTablestorePartial}) {
      if (world_.Possible(kind)) return true;
    }
    return false;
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
    CheckRecovered(*racer, lost);
  }

  // The recovered rows must be exactly those of the reported position. Everything that was reported
  // as mirrored must be there.
  void CheckRecovered(const Generation& racer, const Generation& lost) {
    const uint64_t last = racer.cluster().history().state().recovery().source.last;
    CheckNothingMirroredIsLost(last, lost);
    if (lost.cluster().journal() != nullptr) result_->probes.Hit(Probe::kMovesToRaft);
    const kv::MemoryStore::Map expected = lost.cluster().history().MirroredRowsAt(last);
    const kv::MemoryStore::Map found = racer.cluster().history().MirroredRows();
    CompareRows("recovery", expected, found);
    const NamedObjects objects = CheckObjects("a recovered namespace", found, store_);
    const NamedObjects before = FindObjects(lost.cluster().history().MirroredRows());
    for (const auto& [name, file] : objects.needed) {
      if (!before.needed.contains(name)) result_->probes.Hit(Probe::kObjectsRevived);
    }
    result_->probes.Hit(Probe::kRecoveries);
    if (lost.cluster().history().state().mirror().record.state == ns::MirrorState::kFilling) {
      result_->probes.Hit(Probe::kRecoveredBefore);
    }
    result_->probes.Hit(Probe::kRowsCompared, expected.size());
    result_->probes.Hit(Probe::kPositionsLost, lost.cluster().history().mutations() - last);
    std::set<raft::Term> terms;
    const CommittedHistory& history = racer.cluster().history();
    for (uint64_t index = 1; index <= history.last(); ++index) {
      for (const CommittedHistory::Command& command : history.at(index).commands) {
        if (std::holds_alternative<ns::LoadRows>(command.command.operation)) {
          terms.insert(history.at(index).term);
        }
      }
    }
    if (terms.size() > 1) result_->probes.Hit(Probe::kRecoveriesResumed);
  }

  static void CheckNothingMirroredIsLost(uint64_t last, const Generation& lost) {
    if (last >= lost.cluster().mirrored()) return;
    Violate("recovery", absl::StrCat("recovered at ", last, ", but ", lost.cluster().mirrored(),
                                     " was called mirrored"));
  }

  static void CompareRows(const char* oracle, const kv::MemoryStore::Map& expected,
                          const kv::MemoryStore::Map& found) {
    std::string difference = FindDifference(expected, found);
    if (!difference.empty()) Violate(oracle, std::move(difference));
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

  void MakeProgress(const std::vector<NodeId>& healed) {
    Micros limit = world_.now() + config_.progress_bound;
    // A new cluster first has to reach its mirror, and one without Raft always. A transaction of a
    // dead leader may still lock it.
    if (!current_->Settled() || current_->cluster().journal() != nullptr) {
      limit = limit + 2 * kTransactionLock;
    }
    const Micros last_limit = limit + 10 * config_.progress_bound;
    uint64_t caught_up = current_->ShortestLog(healed);
    const uint64_t goal = current_->writes_acknowledged() + kProgressWrites;
    const auto acknowledged = [&] {
      uint64_t sum = 0;
      for (const auto& generation : generations_) sum += generation->acknowledged();
      return sum;
    };
    while (current_->writes_acknowledged() < goal || acknowledged() < config_.operations) {
      Advance();
      if (world_.now() > limit && limit < last_limit && current_->ShortestLog(healed) > caught_up) {
        // A majority may need a follower that was far behind, and gets few entries in a message.
        caught_up = current_->ShortestLog(healed);
        limit = limit + config_.progress_bound;
      }
      if (world_.now() > limit && current_->writes_acknowledged() < goal) {
        Violate("liveness",
                absl::StrCat("a healed majority acknowledged ",
                             kProgressWrites + current_->writes_acknowledged() - goal, " of ",
                             kProgressWrites, " writes in ", config_.progress_bound / kSecond,
                             " s. ", current_->StatusTable()));
      }
      if (world_.now() > last_limit) {
        Violate("liveness", "progress, but far too slow");
      }
    }
  }

  void ComeToRest(const std::vector<NodeId>& healed) {
    current_->StopClients();
    current_->StopPurging();
    // Files whose writers have gone are closed when their leases run out.
    Micros limit = world_.now() + config_.rest_bound + config_.client_patience +
                   2 * config_.node.file_leases.hard;
    // The transaction of a dead writer locks its partition for a minute. There can be two, one
    // after the other.
    if (config_.upload) limit = limit + 2 * kTransactionLock;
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
        Violate("liveness", absl::StrCat("without clients, the healed nodes did not come to rest. ",
                                         current_->StatusTable()));
      }
    }
    current_->cluster().history().CheckTree();
    CheckContents();
    CountUseless();
    for (const NodeId node : healed) {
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
    const MirrorImage image = ReadMirror(&tablestore_);
    if (image.fence.last != current_->cluster().history().mutations()) {
      Violate("mirror", absl::StrCat("at rest the mirror has ", image.fence.last, " of ",
                                     current_->cluster().history().mutations()));
    }
    CompareRows("mirror", current_->cluster().history().MirroredRows(), image.rows);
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
  RunResult* result_;
  World world_;
  Tablestore tablestore_;
  BlockStore store_;
  ObjectLedger ledger_;
  // All clusters are kept, because their events may still be in the queue.
  std::vector<std::unique_ptr<Generation>> generations_;
  Generation* current_ = nullptr;
  std::vector<SearchOperation> search_history_;
  Micros next_tree_;
};

}  // namespace

RunResult RunSeed(const RunOptions& options, std::ostream* trace) {
  RunResult result;
  const RunConfig config = DrawConfig(options);
  result.config = config.ToString();
  if (trace != nullptr) *trace << "seed " << options.seed << ": " << result.config << "\n";
  Run run(config, trace, &result);
  try {
    run.Go();
  } catch (const Violation& violation) {
    result.violation = violation;
  } catch (const CheckFailed& failed) {
    result.violation = Violation{"check", failed.text};
  }
  run.Report();
  if (trace != nullptr && result.violation.has_value()) {
    *trace << "violation of " << result.violation->oracle << ": " << result.violation->text << "\n";
  }
  return result;
}

}  // namespace jfs::sim
