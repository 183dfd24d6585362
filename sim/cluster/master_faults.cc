#include "sim/cluster/master_faults.h"

#include <algorithm>
#include <array>

#include "core/base/concat.h"

namespace jfs::sim {

bool MasterFaults::Strikes(FaultKind kind, uint64_t who, Ratio rate) const {
  return world_->Fault(kind, KeyOf(who), rate, options_.first_target + who);
}

Duration MasterFaults::Length(FaultKind kind, uint64_t who, Duration low, Duration high) const {
  const DecisionKey decision = KeyOf(who).Add(static_cast<uint64_t>(kind));
  const uint64_t shift = world_->Between(Stream::kNemesis, DecisionKey(decision).Add(1), 0, 3);
  const Duration most = std::max(low, high >> shift);
  return world_->Between(Stream::kNemesis, DecisionKey(decision).Add(2), low, most);
}

void MasterFaults::Trace(const Process& master, std::string_view text) const {
  if (world_->tracing()) world_->Trace("!" + master.name(), text);
}

void MasterFaults::StrikeProcess(Process* master, uint64_t masters) const {
  using enum FaultKind;
  const uint64_t who = master->id().value;
  if (Strikes(kCrash, who)) {
    Trace(*master, "crash");
    options_.crash(master->id(), Stretched(kCrash, who, 50 * kMillisecond, 8 * kSecond));
  }
  if (Strikes(kPause, who)) {
    const Duration length = Stretched(kPause, who, 20 * kMillisecond, 6 * kSecond);
    Trace(*master, Concat("pause ", length, " us"));
    master->PauseUntil(world_->now() + length);
    probes_->Hit(Probe::kPauses);
  }
  if (Strikes(kDrain, who)) {
    Trace(*master, "drain");
    master->Take(node::Drain{});
    probes_->Hit(Probe::kDrains);
  }
  if (Strikes(kTransfer, who)) {
    const uint64_t to = world_->Between(Stream::kNemesis, KeyOf(who).Add(5), 0, masters);
    Trace(*master, Concat("transfer to ", to));
    master->Take(node::TransferLeadership{NodeId(to)});
    probes_->Hit(Probe::kTransfers);
  }
}

void MasterFaults::StrikeLogDisk(Process* master) const {
  using enum FaultKind;
  const uint64_t who = master->id().value;
  const Micros now = world_->now();
  if (Strikes(kDiskSlow, who)) {
    master->disk().SlowUntil(now + Stretched(kDiskSlow, who, kSecond, 8 * kSecond), 50);
    Trace(*master, "slow disk");
  }
  if (Strikes(kDiskHang, who)) {
    master->disk().HangUntil(now + Stretched(kDiskHang, who, 100 * kMillisecond, 6 * kSecond));
    probes_->Hit(Probe::kDiskHangs);
    Trace(*master, "disk hangs");
  }
  if (Strikes(kDiskError, who)) {
    master->disk().FailNext();
    Trace(*master, "disk error");
  }
  if (!Strikes(kDiskFull, who)) return;
  const bool full = world_->Chance(Stream::kNemesis, KeyOf(who).Add(6), Ratio{1, 2});
  Trace(*master, full ? "disk full" : "disk space low");
  master->Take(node::DiskSpace{true});
  master->state().SetRoom(false);
  if (full) master->disk().SetFull(true);
  world_->After(Stretched(kDiskFull, who, 500 * kMillisecond, 8 * kSecond), [master] {
    master->disk().SetFull(false);
    master->state().SetRoom(true);
    master->Take(node::DiskSpace{false});
  });
}

void MasterFaults::StrikeState(Process* master) const {
  const Ratio seldom = {options_.rate.numerator, 4 * options_.rate.denominator};
  if (!Strikes(FaultKind::kStateError, master->id().value, seldom)) return;
  Trace(*master, "a write to the state fails");
  if (options_.round % 2 == 0) return master->state().FailWrite();
  master->Take(node::StoreFailed{absl::UnavailableError(kStateError)});
}

int64_t MasterFaults::DrawAroundZero(DecisionKey key, uint64_t most) const {
  return static_cast<int64_t>(world_->Between(Stream::kClock, key, 0, 2 * most)) -
         static_cast<int64_t>(most);
}

int64_t MasterFaults::StrikeWallClock(Process* master) const {
  const uint64_t who = master->id().value;
  if (!Strikes(FaultKind::kClockStep, who)) return 0;
  const int64_t step = DrawAroundZero(KeyOf(who).Add(7), 3'600'000);
  master->clock().StepWall(step);
  probes_->Hit(Probe::kClockSteps);
  Trace(*master, Concat("wall clock steps by ", step, " ms"));
  return step;
}

bool MasterFaults::StrikeClockRate(Process* master) const {
  const uint64_t who = master->id().value;
  if (!Strikes(FaultKind::kClockRate, who)) return false;
  master->clock().SetRate(world_->now(), DrawAroundZero(KeyOf(who).Add(8), kMaxClockRatePpm));
  return true;
}

void MasterFaults::TellLeaderGone(Process* master, Ratio rate) const {
  if (!master->running() || !Strikes(FaultKind::kLeaderGone, master->id().value, rate)) return;
  Trace(*master, "hears that its leader is gone");
  master->Take(raft::PeerGone{master->status().raft.leader});
}

void MasterFaults::Partition(Network* network, std::span<Process* const> masters,
                             absl::FunctionRef<void(NodeId, Micros)> cut_clients) const {
  enum Shape : uint8_t { kBothWays, kOneWay, kBridge, kWithoutClients };
  const Micros until =
      world_->now() + Stretched(FaultKind::kNetPartition, 0, 200 * kMillisecond, 10 * kSecond);
  const uint64_t shape = world_->Between(Stream::kNemesis, KeyOf(10), kBothWays, kWithoutClients);
  const uint64_t bits =
      world_->Between(Stream::kNemesis, KeyOf(11), 1, (uint64_t{1} << masters.size()) - 2);
  std::vector<Process*> group, others;
  for (size_t i = 0; i < masters.size(); ++i)
    ((bits >> i & 1) != 0 ? group : others).push_back(masters[i]);
  if (shape == kBridge) {
    // All masters reach one of them, but not each other.
    probes_->Hit(Probe::kBridges);
    Trace(*group.front(), "bridge partition");
    for (const Process* const a : masters) {
      for (const Process* const b : masters) {
        if (a != b && a != group.front() && b != group.front())
          network->Block(a->id(), b->id(), until);
      }
    }
    return;
  }
  probes_->Hit(shape == kOneWay ? Probe::kOneWay : Probe::kPartitions);
  Trace(*group.front(), shape == kOneWay ? "one-way partition" : "partition");
  for (const Process* const a : group) {
    for (const Process* const b : others) {
      network->Block(a->id(), b->id(), until);
      if (shape != kOneWay) network->Block(b->id(), a->id(), until);
    }
    if (shape == kWithoutClients) cut_clients(a->id(), until);
  }
}

void MasterFaults::StrikeNetwork(Network* network, std::span<Process* const> masters,
                                 absl::FunctionRef<void(NodeId, Micros)> cut_clients) const {
  using enum FaultKind;
  const Micros now = world_->now();
  if (Strikes(kNetPartition, 0, Ratio{2 * options_.rate.numerator, options_.rate.denominator}))
    Partition(network, masters, cut_clients);
  for (const Process* const from : masters) {
    for (const Process* const to : masters) {
      const NodeId a = from->id(), b = to->id();
      if (a == b) continue;
      const uint64_t pair = 1000 + a.value * 16 + b.value;
      if (Strikes(kNetClog, pair))
        network->Clog(a, b, now + Stretched(kNetClog, pair, 50 * kMillisecond, 3 * kSecond));
      if (Strikes(kNetHalfOpen, pair))
        network->HalfOpen(a, b,
                          now + Stretched(kNetHalfOpen, pair, 200 * kMillisecond, 5 * kSecond));
    }
  }
}

void MasterFaults::CorruptLog(Process* master, Damage* damage) const {
  using enum FaultKind;
  const Ratio seldom = {options_.rate.numerator, 2 * options_.rate.denominator};
  const uint64_t who = master->id().value;
  const auto crash_within = [&](FaultKind kind, uint64_t key, Duration low, Duration high) {
    damage->crash_after = std::max(damage->crash_after, Length(kind, key, low, high));
    damage->destroyed = true;
  };
  if (Strikes(kLyingSync, who, seldom)) {
    const Duration length = Length(kLyingSync, who, 200 * kMillisecond, 4 * kSecond);
    master->disk().LieUntil(world_->now() + length);
    // Mostly it crashes while its disk lies. Sometimes the disk makes the data durable before that.
    crash_within(kLyingSync, who + 50, 100 * kMillisecond, length + kSecond);
    Trace(*master, "syncs lie");
  }
  if (Strikes(kMisdirect, who, seldom)) {
    master->disk().MisdirectNext();
    crash_within(kMisdirect, who, kMillisecond, 3 * kSecond);
    Trace(*master, "misdirected write");
  }
  if (Strikes(kLostRename, who, seldom)) {
    master->disk().LoseNextRename();
    crash_within(kLostRename, who, kMillisecond, 6 * kSecond);
    Trace(*master, "lost rename");
  }
  if (Strikes(kRot, who, seldom) && master->disk().Rot(KeyOf(who)))
    crash_within(kRot, who, kMillisecond, 3 * kSecond);
}

void MasterFaults::CorruptState(Process* master, Damage* damage) const {
  const Ratio seldom = {options_.rate.numerator, 2 * options_.rate.denominator};
  const uint64_t who = master->id().value;
  if (!Strikes(FaultKind::kStateRot, who, seldom) || !master->state().Rot(KeyOf(who).Add(13)))
    return;
  damage->destroyed = true;
  damage->unnoticed = Length(FaultKind::kStateRot, who, kSecond, 20 * kSecond);
  // Sometimes a start meets it first, or a compaction.
  if (world_->Chance(Stream::kNemesis, KeyOf(who).Add(14), Ratio{1, 3}))
    damage->crash_after = std::max(damage->crash_after, damage->unnoticed / 2);
  if (options_.round % 4 == 0)
    master->Take(node::StoreFailed{absl::DataLossError("a corrupt block")});
  probes_->Hit(Probe::kStatesRotten);
  Trace(*master, "the state rots");
}

MasterFaults::Damage MasterFaults::Destroy(Process* master, Ratio disk_loss) const {
  const uint64_t who = master->id().value;
  Damage damage{.down = Length(FaultKind::kDiskLost, who + 60, 50 * kMillisecond, 3 * kSecond)};
  CorruptLog(master, &damage);
  CorruptState(master, &damage);
  if (Strikes(FaultKind::kOldCopy, who)) {
    options_.crash(master->id(), damage.down);
    if (master->has_copy()) {
      Trace(*master, "an old copy of the disks is put back");
      master->PutCopyBack();
      probes_->Hit(Probe::kCopiesPutBack);
      damage.destroyed = damage.replaced = true;
    } else if (!master->disk().untrustworthy()) {
      // Corruption in a copy would come back with it, and nobody would know of it.
      Trace(*master, "the disks are copied");
      master->CopyDisks();
    }
  }
  if (!Strikes(FaultKind::kDiskLost, who, disk_loss)) return damage;
  const uint64_t drawn = world_->Between(Stream::kNemesis, KeyOf(who).Add(12), 0, 2);
  Trace(*master, std::array{"disks lost", "log disk lost", "state lost"}[drawn]);
  options_.crash(master->id(), damage.down);
  master->LoseDisks(std::array{DisksLost::kBoth, DisksLost::kLog, DisksLost::kState}[drawn]);
  probes_->Hit(Probe::kDisksLost);
  damage.destroyed = damage.replaced = true;
  damage.unnoticed = damage.settling_time();
  damage.crash_after = 0;
  return damage;
}

bool IsWhole(const Process& master, uint64_t committed, std::span<Process* const> members) {
  const auto takes_part = [](const Process* one) {
    return one->running() && one->status().phase == node::Phase::kRunning &&
           !one->status().raft.recovering;
  };
  if (!takes_part(&master)) return false;
  const node::NodeStatus& status = master.status();
  // Its state must be on its disk, or a plain crash would damage it again.
  if (status.raft.applied.value < committed || status.batches_not_durable != 0) return false;
  const auto counts_it = [&](const Process* peer) {
    if (!takes_part(peer)) return true;
    const raft::Membership& known = peer->status().raft.membership;
    return known.formed() && known.Contains({master.id(), status.incarnation});
  };
  return status.raft.membership.formed() && std::ranges::all_of(members, counts_it);
}

void UndoDamage(Process* master) {
  master->disk().Repair();
  master->disk().RestoreCorruption();
  master->state().Restore();
}

}  // namespace jfs::sim
