#include "sim/cluster/nemesis.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_cat.h"

namespace jfs::sim {

Nemesis::Nemesis(World* world, Probes* probes, Cluster* cluster)
    : world_(world), probes_(probes), cluster_(cluster), reconfigurer_(world, probes, cluster) {}

void Nemesis::Start() {
  // Clock rates belong to the machines. They also change now and then.
  for (const NodeId node : cluster_->nodes()) {
    if (!world_->Possible(FaultKind::kClockRate)) continue;
    const uint64_t rate =
        world_->Between(Stream::kClock, DecisionKey::Of(node.value, 3), 0, 2 * kMaxClockRatePpm);
    cluster_->process(node).clock().SetRate(world_->now(),
                                            static_cast<int64_t>(rate) - kMaxClockRatePpm);
  }
  world_->After(cluster_->config().nemesis_interval, [this] { Round(); });
  if (!cluster_->config().pounces) return;
  cluster_->WatchTurningPoints([this](NodeId node) {
    const Duration delay =
        faults().Length(FaultKind::kCrash, 400 + node.value, 1, 40 * kMillisecond);
    world_->After(delay, [this, node] { Pounce(node); });
  });
}

void Nemesis::Pounce(NodeId node) {
  if (stopped_ || spared_) return;
  constexpr Ratio kRate{1, 8};
  const uint64_t who = 10'000 * ++turning_points_[node] + node.value;
  const Duration length = faults().Length(FaultKind::kCrash, who, 50 * kMillisecond, 4 * kSecond);
  if (faults().Strikes(FaultKind::kCrash, who, kRate)) {
    Trace(node, "crash at a turning point");
    cluster_->Crash(node, length);
  } else if (faults().Strikes(FaultKind::kPause, who, kRate)) {
    Trace(node, absl::StrCat("pause ", length, " us at a turning point"));
    cluster_->process(node).PauseUntil(world_->now() + length);
  } else {
    return;
  }
  probes_->Hit(Probe::kSecondFaults);
}

MasterFaults Nemesis::faults() const {
  const auto crash = [cluster = cluster_](NodeId node, Duration down) {
    cluster->Crash(node, down);
  };
  return {
      world_, probes_, {.round = round_, .rate = cluster_->config().nemesis_rate, .crash = crash}};
}

std::vector<Process*> Nemesis::ProcessesOf(const std::vector<NodeId>& nodes) const {
  std::vector<Process*> processes;
  processes.reserve(nodes.size());
  for (const NodeId node : nodes) processes.push_back(&cluster_->process(node));
  return processes;
}

void Nemesis::Trace(NodeId node, std::string_view text) {
  if (!world_->tracing()) return;
  world_->Trace(node == NodeId() ? "!" : absl::StrCat("!", cluster_->process(node).name()), text);
}

void Nemesis::Round() {
  if (world_->frozen() || stopped_) return;
  ++round_;
  turning_points_.clear();
  if (!spared_ && cluster_->journal() != nullptr) StrikeJournalCluster();
  if (!spared_ && cluster_->journal() == nullptr) StrikeRaftCluster();
  world_->After(cluster_->config().nemesis_interval, [this] { Round(); });
}

void Nemesis::StrikeRaftCluster() {
  CheckRepaired();
  CheckAllWhole();
  ProbeRecovery();
  faults().StrikeNetwork(&cluster_->network(), ProcessesOf(cluster_->nodes()),
                         [this](NodeId node, Micros until) { cluster_->CutClients(node, until); });
  StrikeWholeCluster();
  LeaveOneDisk();
  reconfigurer_.Round(round_);
  for (const NodeId node : cluster_->nodes()) {
    StrikeNode(node);
    Destroy(node);
  }
  for (const NodeId node : cluster_->nodes())
    faults().TellLeaderGone(&cluster_->process(node), {2, 3});
}

void Nemesis::StrikeNode(NodeId node) {
  const MasterFaults round = faults();
  Process* const master = &cluster_->process(node);
  round.StrikeProcess(master, cluster_->nodes().size());
  if (cluster_->journal() == nullptr) round.StrikeLogDisk(master);
  round.StrikeState(master);
  round.StrikeWallClock(master);
  round.StrikeClockRate(master);
}

void Nemesis::StrikeWholeCluster() {
  const Ratio rate = cluster_->config().nemesis_rate;
  if (!faults().Strikes(FaultKind::kCrash, 100, Ratio{rate.numerator, rate.denominator * 2}))
    return;
  // The power fails for all machines. Each one comes back at its own time.
  probes_->Hit(Probe::kClusterCrashes);
  Trace(NodeId(), "all crash");
  for (const NodeId node : cluster_->nodes()) {
    cluster_->Crash(
        node, faults().Length(FaultKind::kCrash, 200 + node.value, 50 * kMillisecond, 4 * kSecond));
  }
}

void Nemesis::Destroy(NodeId node) {
  // A node that lost its disk needs help from the others. They cannot help before the cluster has
  // formed and committed something.
  if (cluster_->history().last() == 0 && !cluster_->config().options.destroy_unformed) return;
  if (one_disk_has_ != 0 || !cluster_->IsMember(node)) return;
  const std::optional<NodeId> victim = cluster_->victim();
  if (victim.has_value() && *victim != node) return;
  const Ratio rate = cluster_->config().nemesis_rate;
  Process& process = cluster_->process(node);
  // Only for a short time can a loss confront today's code with entries that it must not apply.
  const uint64_t old = cluster_->history().last_old_entry();
  const bool has_old_entries = old != 0 && process.running() &&
                               process.master().current() != nullptr &&
                               process.status().raft.first_index.value <= old;
  const MasterFaults::Damage damage = faults().Destroy(
      &process, has_old_entries ? Ratio{1, 4} : Ratio{rate.numerator, rate.denominator * 2});
  if (!damage.destroyed) return;
  if (damage.replaced) cluster_->ForgetDisk(node);
  if (damage.crash_after > 0) {
    world_->After(damage.crash_after, [this, node, down = damage.down] {
      if (world_->frozen() || stopped_) return;
      Trace(node, "crash after a destroying fault");
      cluster_->Crash(node, down);
    });
  }
  if (cluster_->history().configuration().changing()) probes_->Hit(Probe::kLostDuringChange);
  if (!victim.has_value()) cluster_->Excuse(node);
  cluster_->NoteDestroyed(node);
  victim_committed_ = cluster_->history().last();
  victim_settles_ = std::max(victim_settles_, world_->now() + damage.settling_time());
}

void Nemesis::ProbeRecovery() {
  for (const NodeId node : cluster_->nodes()) {
    const Process& process = cluster_->process(node);
    if (!process.running()) continue;
    const node::NodeStatus& status = process.status();
    if (status.phase == node::Phase::kRecovering) continue;
    if (!status.corruption.empty() && probed_runs_.emplace(node, process.run()).second) {
      probes_->Hit(Probe::kRotFound);
      if (cluster_->victim() == node) {
        cluster_->process(node).disk().FoundCorruption(absl::StrCat(status.corruption, " "));
      }
      Trace(node, absl::StrCat("corruption found: ", status.corruption));
    }
  }
}

void Nemesis::CheckRepaired() {
  const std::optional<NodeId> victim = cluster_->victim();
  if (!victim.has_value()) return;
  if (world_->now() <= victim_settles_) return;
  const NodeId node = *victim;
  if (!IsWhole(node, victim_committed_)) return;
  if (!cluster_->IsMember(node)) {
    // Nobody repairs the disk of a removed master.
    cluster_->LeaveDown(node);
    cluster_->Crash(node, kSecond);
  }
  Trace(node, "repaired");
  UndoDamage(&cluster_->process(node));
  cluster_->ExcuseOver(node);
  cluster_->Repaired();
}

bool Nemesis::IsWhole(NodeId node, uint64_t committed) const {
  return !cluster_->IsMember(node) ||
         sim::IsWhole(cluster_->process(node), committed, ProcessesOf(cluster_->members()));
}

void Nemesis::CheckAllWhole() {
  if (one_disk_has_ == 0) return;
  for (const NodeId node : cluster_->nodes()) {
    if (!IsWhole(node, one_disk_has_)) return;
  }
  one_disk_has_ = 0;
  probes_->Hit(Probe::kRescuesWhole);
  Trace(NodeId(), "the new cluster is whole");
}

void Nemesis::LeaveOneDisk() {
  const std::vector<NodeId>& nodes = cluster_->nodes();
  if (one_disk_has_ != 0 || cluster_->victim().has_value()) return;
  if (reconfigurer_.has_begun()) return;  // the new cluster would number its masters anew
  // A mirror would stay behind, and the run expects to recover from it.
  if (cluster_->config().upload || cluster_->history().last() == 0) return;
  const Ratio rate = cluster_->config().nemesis_rate;
  if (!faults().Strikes(FaultKind::kLastDisk, 0, Ratio{rate.numerator, rate.denominator * 2}))
    return;
  for (const NodeId node : nodes) {
    cluster_->Crash(node,
                    faults().Length(FaultKind::kLastDisk, node.value, kMillisecond, 4 * kSecond));
  }
  const uint64_t first =
      world_->Between(Stream::kNemesis, DecisionKey::Of(round_, 15), 0, nodes.size() - 1);
  for (size_t i = 0; i < nodes.size(); ++i) {
    const NodeId left = nodes[(first + i) % nodes.size()];
    if (!cluster_->BeginAgainWith(left)) continue;
    // docs/operating/recover.md: the operator first stops all masters.
    cluster_->network().LoseAll();
    Trace(left, "only this disk is left");
    one_disk_has_ = cluster_->history().last();
    probes_->Hit(Probe::kRescues);
    return;
  }
}

std::vector<NodeId> Nemesis::HealQuorum() {
  CheckRepaired();
  CheckAllWhole();
  world_->FreezeFaults();
  const std::vector<NodeId>& nodes = cluster_->nodes();
  // Sometimes a minority stays out. A node that is not repaired yet goes first, because the
  // majority must not need it.
  std::vector<NodeId> healed = reconfigurer_.busy() ? nodes : cluster_->members();
  const size_t voters = cluster_->history().configuration().revision == 0
                            ? healed.size()
                            : cluster_->history().configuration().voters().size();
  uint64_t most = one_disk_has_ == 0 && !reconfigurer_.busy() ? (voters - 1) / 2 : 0;
  // Without Raft, one master is enough.
  if (cluster_->journal() != nullptr) most = nodes.size() - 1;
  const uint64_t out = world_->Between(Stream::kNemesis, DecisionKey::Of(20), 0, most);
  for (uint64_t i = 0; i < out; ++i) {
    size_t pick = world_->Between(Stream::kNemesis, DecisionKey::Of(21, i), 0, healed.size() - 1);
    if (const std::optional<NodeId> victim = cluster_->victim(); victim.has_value()) {
      const auto at = std::find(healed.begin(), healed.end(), *victim);
      if (at != healed.end()) pick = static_cast<size_t>(at - healed.begin());
    }
    const NodeId node = healed[pick];
    healed.erase(healed.begin() + static_cast<std::ptrdiff_t>(pick));
    cluster_->LeaveDown(node);
    const uint64_t fate = world_->Between(Stream::kNemesis, DecisionKey::Of(22, i), 0, 2);
    Trace(node, fate == 0 ? "stays down" : fate == 1 ? "stays cut off" : "stands still for ever");
    if (fate == 0) cluster_->Crash(node, kSecond);
    if (fate == 1 && cluster_->journal() != nullptr) {
      // Clients still reach it, and it must send them away.
      cluster_->CutTablestore(node, kNever);
    } else if (fate == 1) {
      cluster_->network().Isolate(node);
      cluster_->CutClients(node, kNever);
    }
    if (fate == 2) cluster_->process(node).PauseUntil(kNever);
  }
  Heal(healed);
  return healed;
}

void Nemesis::HealAll() { Heal(cluster_->nodes()); }

void Nemesis::Heal(const std::vector<NodeId>& nodes) {
  cluster_->network().Heal();
  for (const NodeId node : nodes) {
    Process& process = cluster_->process(node);
    process.disk().Repair();
    process.state().Restore();
    process.state().SetRoom(true);
    process.ResumeNow();
    process.Take(node::DiskSpace{false});
    cluster_->CutClients(node, Micros());
    cluster_->CutTablestore(node, Micros());
    cluster_->StartIfDown(node);
    Trace(node, "healed");
  }
}

// ---- The backend ots ----
//
// The faults of masters whose log is in Tablestore.

void Nemesis::StrikeJournalCluster() {
  StrikeWholeCluster();
  const Ratio rate = cluster_->config().nemesis_rate;
  if (faults().Strikes(FaultKind::kLastDisk, 0, rate)) {
    // Not only at the moments of the rounds, which are those of all other faults.
    world_->After(faults().Length(FaultKind::kLastDisk, 0, 0, kSecond), [this] {
      if (!world_->frozen() && !stopped_) LoseAllDisks();
    });
  }
  for (const NodeId node : cluster_->nodes()) {
    StrikeNode(node);
    StrikeReplica(node);
  }
}

void Nemesis::CopyAllDisks() {
  Trace(NodeId(), "all disks are copied");
  for (const NodeId node : cluster_->nodes()) {
    cluster_->Crash(node, kSecond);
    cluster_->process(node).CopyDisks();
  }
}

void Nemesis::LoseAllDisks(bool put_copies_back) {
  Trace(NodeId(), "all disks lost");
  probes_->Hit(Probe::kAllDisksLost);
  for (const NodeId node : cluster_->nodes()) {
    cluster_->Crash(node,
                    faults().Length(FaultKind::kLastDisk, node.value, kMillisecond, 4 * kSecond));
    cluster_->process(node).LoseDisks(DisksLost::kBoth);
    if (put_copies_back) cluster_->process(node).PutCopyBack();
  }
}

void Nemesis::StrikeReplica(NodeId node) {
  const Ratio rate = cluster_->config().nemesis_rate;
  const uint64_t who = node.value;
  Process& process = cluster_->process(node);
  if (faults().Strikes(FaultKind::kNetPartition, who, rate)) {
    const Duration length = faults().Length(FaultKind::kNetPartition, who, kSecond, 25 * kSecond);
    Trace(node, "cut off from Tablestore");
    cluster_->CutTablestore(node, world_->now() + length);
    probes_->Hit(Probe::kCutFromTablestore);
  }
  if (faults().Strikes(FaultKind::kDiskFull, who, rate)) {
    Trace(node, "disk space low");
    process.Take(node::DiskSpace{true});
    world_->After(faults().Length(FaultKind::kDiskFull, who, kSecond, 15 * kSecond),
                  [&process] { process.Take(node::DiskSpace{false}); });
  }
  if (faults().Strikes(FaultKind::kStateRot, who, rate) &&
      process.state().Rot(DecisionKey::Of(round_, who))) {
    Trace(node, "the state rots");
    probes_->Hit(Probe::kStatesRotten);
  }
  const Duration down = faults().Length(FaultKind::kDiskLost, who, 50 * kMillisecond, 3 * kSecond);
  if (faults().Strikes(FaultKind::kOldCopy, who, rate)) {
    cluster_->Crash(node, down);
    Trace(node, process.has_copy() ? "an old copy of the disk is put back" : "the disk is copied");
    if (process.has_copy()) {
      process.PutCopyBack();
      probes_->Hit(Probe::kCopiesPutBack);
    } else {
      process.CopyDisks();
    }
  }
  if (faults().Strikes(FaultKind::kDiskLost, who, rate)) {
    Trace(node, "disks lost");
    cluster_->Crash(node, down);
    process.LoseDisks(DisksLost::kBoth);
    probes_->Hit(Probe::kDisksLost);
  }
}

}  // namespace jfs::sim
