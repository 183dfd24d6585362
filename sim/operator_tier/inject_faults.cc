#include "sim/operator_tier/inject_faults.h"

#include "core/base/concat.h"
#include "sim/blocks/strike_data_server.h"
#include "sim/operator_tier/fault_periods.h"
#include "sim/world/dice.h"

namespace jfs::sim {
namespace {

constexpr Ratio kRatePerSecond = {1, 25};

// Most faults are short.
Duration DrawLength(Dice* dice) {
  const Duration longest = FaultPeriods::kLongestFault >> dice->Between(0, 4);
  return dice->Between(10 * kMillisecond, longest);
}

// The two others must carry on alone, so these faults excuse no more than a short one.
void StrikeForLong(World* world, Deployment* masters) {
  if (!masters->CanSpareMaster()) return;
  const uint64_t target = 1000 * (masters->number() + 1);
  Dice dice(world, DecisionKey::Of(6103, target, world->now().value));
  Process* const master =
      dice.Percent(50) ? masters->leader() : masters->masters()[dice.Between(0, 2)].get();
  const Duration length = dice.Between(60 * kSecond, 120 * kSecond);
  if (dice.Fault(FaultKind::kMasterAbsent, {1, 5}, target)) {
    world->Trace("!" + master->name(), Concat("is absent for ", length / kSecond, " s"));
    dice.Percent(70) ? master->PauseUntil(world->now() + length)
                     : masters->Crash(master->id(), length);
  } else if (dice.Fault(FaultKind::kDiskLost, {1, 10}, target)) {
    world->Trace("!" + master->name(), "loses its disks");
    masters->Crash(master->id(), DrawLength(&dice));
    master->LoseDisks(DisksLost::kBoth);
  }
}

void StrikeMaster(World* world, Deployment* masters, Process* master) {
  using enum FaultKind;
  const NodeId id = master->id();
  const uint64_t target = 1000 * (masters->number() + 1) + id.value;
  Dice dice(world, DecisionKey::Of(6100, target, world->now().value));
  const Duration length = DrawLength(&dice);
  const Micros until = world->now() + length;
  const auto strikes = [&](FaultKind kind) {
    if (!dice.Fault(kind, kRatePerSecond, target)) return false;
    world->Trace("!" + master->name(), Concat(FaultName(kind), ", ", length / kMillisecond, " ms"));
    return true;
  };
  if (strikes(kCrash)) return masters->Crash(id, length);
  if (strikes(kPause)) master->PauseUntil(until);
  if (strikes(kDiskSlow)) master->disk().SlowUntil(until, 50);
  if (strikes(kDiskHang)) master->disk().HangUntil(until);

  const NodeId peer(dice.Between(1, masters->masters().size()));
  if (peer == id) return;
  Network& network = masters->network();
  if (strikes(kTransfer)) master->Take(node::TransferLeadership{peer});
  if (strikes(kLeaderGone)) master->Take(raft::PeerGone{master->status().raft.leader});
  if (strikes(kNetClog)) network.Clog(id, peer, until);
  if (strikes(kNetHalfOpen)) network.HalfOpen(id, peer, until);
  if (!strikes(kNetPartition)) return;
  for (const auto& other : masters->masters()) {
    if (other->id() == id) continue;
    if (dice.Percent(80)) network.Block(id, other->id(), until);
    if (dice.Percent(80)) network.Block(other->id(), id, until);
  }
}

}  // namespace

void InjectFaults(World* world, Deployment* masters) {
  StrikeForLong(world, masters);
  for (const auto& master : masters->masters()) {
    if (master->running()) StrikeMaster(world, masters, master.get());
  }
}

void InjectFaults(World* world, Rack* rack) {
  uint64_t target = 1000 * (rack->number() + 1);
  for (const auto& server : rack->servers()) {
    Dice dice(world, DecisionKey::Of(6101, ++target, world->now().value));
    for (int round = 0; round < 2 && server->RunsSince(world->now()); ++round)
      StrikeDataServer(server.get(), target, {&rack->admin(), FaultPeriods::kGoneTimeout, 25},
                       &dice);
  }
}

void InjectFaults(World* world, BlockStore* store) {
  Dice dice(world, DecisionKey::Of(6102, world->now().value));
  if (!dice.Fault(FaultKind::kStoreFull, kRatePerSecond)) return;
  world->Trace("!store", "is full");
  store->FillUntil(world->now() + DrawLength(&dice));
}

}  // namespace jfs::sim
