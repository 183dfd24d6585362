#include "sim/cluster/nemesis.h"

#include <algorithm>
#include <array>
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
    const Duration delay = Length(FaultKind::kCrash, 400 + node.value, 1, 40 * kMillisecond);
    world_->After(delay, [this, node] { Pounce(node); });
  });
}

void Nemesis::Pounce(NodeId node) {
  if (stopped_ || spared_) return;
  constexpr Ratio kRate{1, 8};
  const uint64_t who = 10'000 * ++turning_points_[node] + node.value;
  const Duration length = Length(FaultKind::kCrash, who, 50 * kMillisecond, 4 * kSecond);
  if (Strikes(FaultKind::kCrash, who, kRate)) {
    Trace(node, "crash at a turning point");
    cluster_->Crash(node, length);
  } else if (Strikes(FaultKind::kPause, who, kRate)) {
    Trace(node, absl::StrCat("pause ", length, " us at a turning point"));
    cluster_->process(node).PauseUntil(world_->now() + length);
  } else {
    return;
  }
  probes_->Hit(Probe::kSecondFaults);
}

bool Nemesis::Strikes(FaultKind kind, uint64_t who, Ratio rate) {
  return world_->Fault(kind, DecisionKey::Of(round_, who), rate, who);
}

Duration Nemesis::Length(FaultKind kind, uint64_t who, Duration low, Duration high) const {
  // Mostly short, sometimes long: draw the exponent first.
  const DecisionKey decision = DecisionKey::Of(round_, who, static_cast<uint64_t>(kind));
  const uint64_t shift = world_->Between(Stream::kNemesis, DecisionKey(decision).Add(1), 0, 3);
  const Duration most = std::max(low, high >> shift);
  return world_->Between(Stream::kNemesis, DecisionKey(decision).Add(2), low, most);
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
  StrikeNetwork();
  StrikeWholeCluster();
  LeaveOneDisk();
  reconfigurer_.Round(round_);
  for (const NodeId node : cluster_->nodes()) {
    StrikeNode(node);
    Destroy(node);
  }
  for (const NodeId node : cluster_->nodes()) {
    Process& process = cluster_->process(node);
    if (!process.running() || !Strikes(FaultKind::kLeaderGone, node.value, Ratio{2, 3})) continue;
    Trace(node, "hears that its leader is gone");
    process.Take(raft::PeerGone{process.status().raft.leader});
  }
}

void Nemesis::StrikeNode(NodeId node) {
  const Ratio rate = cluster_->config().nemesis_rate;
  const uint64_t who = node.value;
  Process& process = cluster_->process(node);
  const Micros now = world_->now();
  if (Strikes(FaultKind::kCrash, who, rate)) {
    const Duration down = Length(FaultKind::kCrash, who, 50 * kMillisecond, 8 * kSecond);
    Trace(node, "crash");
    cluster_->Crash(node, down);
  }
  if (Strikes(FaultKind::kPause, who, rate)) {
    const Duration length = Length(FaultKind::kPause, who, 20 * kMillisecond, 6 * kSecond);
    Trace(node, absl::StrCat("pause ", length, " us"));
    process.PauseUntil(now + length);
    probes_->Hit(Probe::kPauses);
  }
  if (Strikes(FaultKind::kDrain, who, rate)) {
    Trace(node, "drain");
    process.Take(node::Drain{});
    probes_->Hit(Probe::kDrains);
  }
  if (Strikes(FaultKind::kTransfer, who, rate)) {
    const uint64_t to = world_->Between(Stream::kNemesis, DecisionKey::Of(round_, who, 5), 0,
                                        cluster_->nodes().size());
    Trace(node, absl::StrCat("transfer to ", to));
    process.Take(node::TransferLeadership{NodeId(to)});
    probes_->Hit(Probe::kTransfers);
  }
  if (cluster_->journal() == nullptr) StrikeLogDisk(node);
  if (Strikes(FaultKind::kStateError, who, {rate.numerator, 4 * rate.denominator})) {
    Trace(node, "a write to the state fails");
    if (round_ % 2 == 0) {
      process.state().FailWrite();
    } else {
      process.Take(node::StoreFailed{absl::UnavailableError(kStateError)});
    }
  }
  if (Strikes(FaultKind::kClockStep, who, rate)) {
    const uint64_t span = 7'200'000;
    const uint64_t drawn =
        world_->Between(Stream::kClock, DecisionKey::Of(round_, who, 7), 0, span);
    const int64_t step = static_cast<int64_t>(drawn) - static_cast<int64_t>(span / 2);
    process.clock().StepWall(step);
    probes_->Hit(Probe::kClockSteps);
    Trace(node, absl::StrCat("wall clock steps by ", step, " ms"));
  }
  if (Strikes(FaultKind::kClockRate, who, rate)) {
    const uint64_t drawn =
        world_->Between(Stream::kClock, DecisionKey::Of(round_, who, 8), 0, 2 * kMaxClockRatePpm);
    process.clock().SetRate(now, static_cast<int64_t>(drawn) - kMaxClockRatePpm);
  }
}

void Nemesis::StrikeLogDisk(NodeId node) {
  const Ratio rate = cluster_->config().nemesis_rate;
  const uint64_t who = node.value;
  Process& process = cluster_->process(node);
  const Micros now = world_->now();
  if (Strikes(FaultKind::kDiskSlow, who, rate)) {
    process.disk().SlowUntil(now + Length(FaultKind::kDiskSlow, who, kSecond, 8 * kSecond), 50);
    Trace(node, "slow disk");
  }
  if (Strikes(FaultKind::kDiskHang, who, rate)) {
    process.disk().HangUntil(now +
                             Length(FaultKind::kDiskHang, who, 100 * kMillisecond, 6 * kSecond));
    probes_->Hit(Probe::kDiskHangs);
    Trace(node, "disk hangs");
  }
  if (Strikes(FaultKind::kDiskError, who, rate)) {
    process.disk().FailNext();
    Trace(node, "disk error");
  }
  if (Strikes(FaultKind::kDiskFull, who, rate)) {
    const Duration low = Length(FaultKind::kDiskFull, who, 500 * kMillisecond, 8 * kSecond);
    const bool full =
        world_->Chance(Stream::kNemesis, DecisionKey::Of(round_, who, 6), Ratio{1, 2});
    Trace(node, full ? "disk full" : "disk space low");
    process.Take(node::DiskSpace{true});
    process.state().SetRoom(false);
    if (full) process.disk().SetFull(true);
    world_->After(low, [this, node] {
      cluster_->process(node).disk().SetFull(false);
      cluster_->process(node).state().SetRoom(true);
      cluster_->process(node).Take(node::DiskSpace{false});
    });
  }
}

void Nemesis::StrikeWholeCluster() {
  const Ratio rate = cluster_->config().nemesis_rate;
  if (!Strikes(FaultKind::kCrash, 100, Ratio{rate.numerator, rate.denominator * 2})) return;
  // The power fails for all machines. Each one comes back at its own time.
  probes_->Hit(Probe::kClusterCrashes);
  Trace(NodeId(), "all crash");
  for (const NodeId node : cluster_->nodes()) {
    cluster_->Crash(node,
                    Length(FaultKind::kCrash, 200 + node.value, 50 * kMillisecond, 4 * kSecond));
  }
}

std::vector<NodeId> Nemesis::Group(uint64_t bits) const {
  std::vector<NodeId> group;
  for (const NodeId node : cluster_->nodes()) {
    if ((bits >> (node.value - 1) & 1) != 0) group.push_back(node);
  }
  return group;
}

void Nemesis::StrikeNetwork() {
  const Ratio rate = cluster_->config().nemesis_rate;
  const Micros now = world_->now();
  const std::vector<NodeId>& nodes = cluster_->nodes();
  Network& network = cluster_->network();
  if (Strikes(FaultKind::kNetPartition, 0, Ratio{rate.numerator * 2, rate.denominator})) {
    const Micros until =
        now + Length(FaultKind::kNetPartition, 0, 200 * kMillisecond, 10 * kSecond);
    const uint64_t shape = world_->Between(Stream::kNemesis, DecisionKey::Of(round_, 10), 0, 3);
    const uint64_t bits = world_->Between(Stream::kNemesis, DecisionKey::Of(round_, 11), 1,
                                          (uint64_t{1} << nodes.size()) - 2);
    const std::vector<NodeId> group = Group(bits);
    const std::vector<NodeId> others = Group(~bits);
    if (shape == 2) {
      // A bridge: all nodes reach one node, but not each other.
      probes_->Hit(Probe::kBridges);
      Trace(group.front(), "bridge partition");
      for (const NodeId a : nodes) {
        for (const NodeId b : nodes) {
          if (a != b && a != group.front() && b != group.front()) network.Block(a, b, until);
        }
      }
    } else {
      probes_->Hit(shape == 1 ? Probe::kOneWay : Probe::kPartitions);
      Trace(group.front(), shape == 1 ? "one-way partition" : "partition");
      for (const NodeId a : group) {
        for (const NodeId b : others) {
          network.Block(a, b, until);
          if (shape != 1) network.Block(b, a, until);
        }
        if (shape == 3) cluster_->CutClients(a, until);
      }
    }
  }
  for (const NodeId a : nodes) {
    for (const NodeId b : nodes) {
      if (a == b) continue;
      const uint64_t pair = 1000 + a.value * 16 + b.value;
      if (Strikes(FaultKind::kNetClog, pair, rate)) {
        network.Clog(a, b, now + Length(FaultKind::kNetClog, pair, 50 * kMillisecond, 3 * kSecond));
      }
      if (Strikes(FaultKind::kNetHalfOpen, pair, rate)) {
        network.HalfOpen(
            a, b, now + Length(FaultKind::kNetHalfOpen, pair, 200 * kMillisecond, 5 * kSecond));
      }
    }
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
  const Ratio seldom{rate.numerator, rate.denominator * 2};
  const uint64_t who = node.value;
  Process& process = cluster_->process(node);
  const Micros now = world_->now();
  bool destroyed = false;
  Duration crash_after = 0;
  if (Strikes(FaultKind::kLyingSync, who, seldom)) {
    const Duration length = Length(FaultKind::kLyingSync, who, 200 * kMillisecond, 4 * kSecond);
    process.disk().LieUntil(now + length);
    // Mostly the node crashes while its disk lies. Sometimes the disk makes the data durable before
    // that.
    crash_after = Length(FaultKind::kLyingSync, who + 50, 100 * kMillisecond, length + kSecond);
    destroyed = true;
    Trace(node, "syncs lie");
  }
  if (Strikes(FaultKind::kMisdirect, who, seldom)) {
    process.disk().MisdirectNext();
    crash_after =
        std::max(crash_after, Length(FaultKind::kMisdirect, who, kMillisecond, 3 * kSecond));
    destroyed = true;
    Trace(node, "misdirected write");
  }
  if (Strikes(FaultKind::kLostRename, who, seldom)) {
    process.disk().LoseNextRename();
    crash_after =
        std::max(crash_after, Length(FaultKind::kLostRename, who, kMillisecond, 6 * kSecond));
    destroyed = true;
    Trace(node, "lost rename");
  }
  if (Strikes(FaultKind::kRot, who, seldom) && process.disk().Rot(DecisionKey::Of(round_, who))) {
    crash_after = std::max(crash_after, Length(FaultKind::kRot, who, kMillisecond, 3 * kSecond));
    destroyed = true;
  }
  Duration unnoticed = 0;
  if (Strikes(FaultKind::kStateRot, who, seldom) &&
      process.state().Rot(DecisionKey::Of(round_, who, 13))) {
    // Give the node time to meet the corruption. Sometimes a start meets it first.
    unnoticed = Length(FaultKind::kStateRot, who, kSecond, 20 * kSecond);
    if (world_->Chance(Stream::kNemesis, DecisionKey::Of(round_, who, 14), Ratio{1, 3})) {
      crash_after = std::max(crash_after, unnoticed / 2);
    }
    // Or a compaction meets it.
    if (round_ % 4 == 0) process.Take(node::StoreFailed{absl::DataLossError("a corrupt block")});
    destroyed = true;
    probes_->Hit(Probe::kStatesRotten);
    Trace(node, "the state rots");
  }
  Duration down = Length(FaultKind::kDiskLost, who + 60, 50 * kMillisecond, 3 * kSecond);
  if (Strikes(FaultKind::kOldCopy, who, rate)) {
    cluster_->Crash(node, down);
    if (process.has_copy()) {
      Trace(node, "an old copy of the disks is put back");
      process.PutCopyBack();
      cluster_->ForgetDisk(node);
      probes_->Hit(Probe::kCopiesPutBack);
      destroyed = true;
    } else if (!process.disk().untrustworthy()) {
      // Corruption in a copy would come back with it, and nobody would know of it.
      Trace(node, "the disks are copied");
      process.CopyDisks();
    }
  }
  // Only for a short time can a loss confront today's code with entries that it must not apply.
  const uint64_t old = cluster_->history().last_old_entry();
  const bool has_old_entries = old != 0 && process.running() &&
                               process.master().current() != nullptr &&
                               process.status().raft.first_index.value <= old;
  if (Strikes(FaultKind::kDiskLost, who, has_old_entries ? Ratio{1, 4} : seldom)) {
    const uint64_t drawn =
        world_->Between(Stream::kNemesis, DecisionKey::Of(round_, who, 12), 0, 2);
    const DisksLost lost = std::array{DisksLost::kBoth, DisksLost::kLog, DisksLost::kState}[drawn];
    Trace(node, std::array{"disks lost", "log disk lost", "state lost"}[drawn]);
    cluster_->Crash(node, down);
    process.LoseDisks(lost);
    cluster_->ForgetDisk(node);
    probes_->Hit(Probe::kDisksLost);
    destroyed = true;
  } else if (crash_after > 0) {
    world_->After(crash_after, [this, node, down] {
      if (world_->frozen() || stopped_) return;
      Trace(node, "crash after a destroying fault");
      cluster_->Crash(node, down);
    });
  }
  if (!destroyed) return;
  if (cluster_->history().configuration().changing()) probes_->Hit(Probe::kLostDuringChange);
  if (!victim.has_value()) cluster_->Excuse(node);
  cluster_->NoteDestroyed(node);
  victim_committed_ = cluster_->history().last();
  victim_settles_ = std::max({victim_settles_, now + crash_after + down + 1, now + unnoticed});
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
  Process& process = cluster_->process(node);
  Trace(node, "repaired");
  // Corruption that the log has found and handled stays. Other corruption is undone, so that it
  // cannot show up while another node is the victim.
  process.disk().Repair();
  process.disk().RestoreCorruption();
  process.state().Restore();
  cluster_->ExcuseOver(node);
  cluster_->Repaired();
}

bool Nemesis::IsWhole(NodeId node, uint64_t committed) const {
  if (!cluster_->IsMember(node)) return true;
  const Process& process = cluster_->process(node);
  if (!process.running()) return false;
  const node::NodeStatus& status = process.status();
  if (status.phase != node::Phase::kRunning || status.raft.recovering) return false;
  if (status.raft.applied.value < committed) return false;
  // The node's state must be on its disk, or a plain crash would make it a victim again.
  if (status.batches_not_durable != 0) return false;
  const raft::Member member{node, status.incarnation};
  // All other running nodes must count this disk as well.
  for (const NodeId other : cluster_->members()) {
    const Process& peer = cluster_->process(other);
    if (!peer.running()) continue;
    const node::NodeStatus& seen = peer.status();
    if (seen.phase != node::Phase::kRunning || seen.raft.recovering) continue;
    if (!seen.raft.membership.formed() || !seen.raft.membership.Contains(member)) return false;
  }
  return status.raft.membership.formed();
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
  if (!Strikes(FaultKind::kLastDisk, 0, Ratio{rate.numerator, rate.denominator * 2})) return;
  for (const NodeId node : nodes) {
    cluster_->Crash(node, Length(FaultKind::kLastDisk, node.value, kMillisecond, 4 * kSecond));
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
  if (Strikes(FaultKind::kLastDisk, 0, rate)) {
    // Not only at the moments of the rounds, which are those of all other faults.
    world_->After(Length(FaultKind::kLastDisk, 0, 0, kSecond), [this] {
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
    cluster_->Crash(node, Length(FaultKind::kLastDisk, node.value, kMillisecond, 4 * kSecond));
    cluster_->process(node).LoseDisks(DisksLost::kBoth);
    if (put_copies_back) cluster_->process(node).PutCopyBack();
  }
}

void Nemesis::StrikeReplica(NodeId node) {
  const Ratio rate = cluster_->config().nemesis_rate;
  const uint64_t who = node.value;
  Process& process = cluster_->process(node);
  if (Strikes(FaultKind::kNetPartition, who, rate)) {
    const Duration length = Length(FaultKind::kNetPartition, who, kSecond, 25 * kSecond);
    Trace(node, "cut off from Tablestore");
    cluster_->CutTablestore(node, world_->now() + length);
    probes_->Hit(Probe::kCutFromTablestore);
  }
  if (Strikes(FaultKind::kDiskFull, who, rate)) {
    Trace(node, "disk space low");
    process.Take(node::DiskSpace{true});
    world_->After(Length(FaultKind::kDiskFull, who, kSecond, 15 * kSecond),
                  [&process] { process.Take(node::DiskSpace{false}); });
  }
  if (Strikes(FaultKind::kStateRot, who, rate) &&
      process.state().Rot(DecisionKey::Of(round_, who))) {
    Trace(node, "the state rots");
    probes_->Hit(Probe::kStatesRotten);
  }
  const Duration down = Length(FaultKind::kDiskLost, who, 50 * kMillisecond, 3 * kSecond);
  if (Strikes(FaultKind::kOldCopy, who, rate)) {
    cluster_->Crash(node, down);
    Trace(node, process.has_copy() ? "an old copy of the disk is put back" : "the disk is copied");
    if (process.has_copy()) {
      process.PutCopyBack();
      probes_->Hit(Probe::kCopiesPutBack);
    } else {
      process.CopyDisks();
    }
  }
  if (Strikes(FaultKind::kDiskLost, who, rate)) {
    Trace(node, "disks lost");
    cluster_->Crash(node, down);
    process.LoseDisks(DisksLost::kBoth);
    probes_->Hit(Probe::kDisksLost);
  }
}

}  // namespace jfs::sim
