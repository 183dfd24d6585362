#include "sim/operator_tier/inject_faults.h"

#include "core/base/concat.h"
#include "sim/blocks/strike_data_server.h"
#include "sim/cluster/master_faults.h"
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
void StrikeForLong(World* world, const MasterFaults& faults, Deployment* masters) {
  if (!masters->CanSpareMaster()) return;
  const uint64_t target = 1000 * (masters->number() + 1);
  Dice dice(world, DecisionKey::Of(6103, target, world->now().value));
  Process* const master =
      dice.Percent(50) ? masters->leader() : masters->members()[dice.Between(0, 2)];
  const Duration length = dice.Between(60 * kSecond, 120 * kSecond);
  if (dice.Fault(FaultKind::kMasterAbsent, {1, 5}, target)) {
    world->Trace("!" + master->name(), Concat("is absent for ", length / kSecond, " s"));
    dice.Percent(70) ? master->PauseUntil(world->now() + length)
                     : masters->Crash(master->id(), length);
    return;
  }
  const MasterFaults::Damage damage = faults.Destroy(master, {1, 10});
  if (!damage.destroyed) return;
  masters->NoteDamage(master, damage.settling_time());
  if (damage.crash_after == 0) return;
  world->After(damage.crash_after, [masters, master, down = damage.down] {
    if (master->running()) masters->Crash(master->id(), down);
  });
}

void StrikeMaster(World* world, const MasterFaults& faults, Deployment* masters, Process* master) {
  faults.StrikeProcess(master, masters->masters().size());
  faults.StrikeLogDisk(master);
  faults.StrikeState(master);
  faults.TellLeaderGone(master, kRatePerSecond);
  if (const int64_t step = faults.StrikeWallClock(master); step != 0) {
    world->After(faults.Length(FaultKind::kClockStep, master->id().value, kSecond,
                               FaultPeriods::kLongestFault),
                 [master, step] { master->clock().StepWall(-step); });
  }
  // Runs are long, and a drift that never ended would add up to a wrong clock.
  if (faults.StrikeClockRate(master)) {
    world->After(FaultPeriods::kLongestFault,
                 [world, master] { master->clock().SetRate(world->now(), 0); });
  }
}

}  // namespace

void InjectFaults(World* world, Probes* probes, Deployment* masters) {
  const auto crash = [masters](NodeId node, Duration down) { masters->Crash(node, down); };
  MasterFaults::Options options{.round = world->now().value / kSecond,
                                .rate = kRatePerSecond,
                                .first_target = 20'000 * (masters->number() + 1),
                                .stretch = 2,
                                .crash = crash};
  const MasterFaults faults(world, probes, options);
  // Few runs have a master to spare.
  options.rate = {1, 5};
  StrikeForLong(world, MasterFaults(world, probes, options), masters);
  bool runs = false;
  for (const auto& master : masters->masters()) {
    runs = runs || master->running();
    if (master->running()) StrikeMaster(world, faults, masters, master.get());
  }
  if (!runs || masters->members().size() == 1) return;
  faults.StrikeNetwork(
      &masters->network(), masters->members(),
      [masters](NodeId node, Micros until) { masters->CutOffClients(node, until); });
}

void InjectFaults(World* world, Rack* rack) {
  uint64_t target = 1000 * (rack->number() + 1);
  for (const auto& server : rack->servers()) {
    Dice dice(world, DecisionKey::Of(6101, ++target, world->now().value));
    for (int round = 0; round < 2 && server->RunsSince(world->now()); ++round)
      StrikeDataServer(server.get(), target, {&rack->admin(), FaultPeriods::kGoneTimeout, 25},
                       &dice);
    if (server->RunsSince(world->now()) &&
        dice.Fault(FaultKind::kNetPartition, kRatePerSecond, target))
      server->CutOffMasters(DrawLength(&dice));
  }
}

void InjectFaults(World* world, BlockStore* store) {
  Dice dice(world, DecisionKey::Of(6102, world->now().value));
  if (!dice.Fault(FaultKind::kStoreFull, kRatePerSecond)) return;
  world->Trace("!store", "is full");
  store->FillUntil(world->now() + DrawLength(&dice));
}

}  // namespace jfs::sim
