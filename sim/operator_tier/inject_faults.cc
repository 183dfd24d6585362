#include "sim/operator_tier/inject_faults.h"

#include "core/base/concat.h"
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
  for (const auto& master : masters->masters()) {
    if (master->running()) StrikeMaster(world, masters, master.get());
  }
}

void InjectFaults(World* world, Rack* rack) {
  using Loss = DataServer::Loss;
  uint64_t target = 1000 * (rack->number() + 1);
  for (const auto& server : rack->servers()) {
    Dice dice(world, DecisionKey::Of(6101, ++target, world->now().value));
    if (!server->RunsSince(world->now())) continue;
    const Duration length = DrawLength(&dice);
    if (dice.Fault(FaultKind::kDataServerCrash, kRatePerSecond, target)) {
      server->Crash(dice.Percent(60) ? Loss::kUnsynced : Loss::kNothing, length);
    } else if (dice.Fault(FaultKind::kDataServerSilent, kRatePerSecond, target)) {
      server->Pause(length);
    }
  }
}

}  // namespace jfs::sim
