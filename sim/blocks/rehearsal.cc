#include "sim/blocks/rehearsal.h"

#include <algorithm>

#include "core/base/concat.h"
#include "core/blocks/ownership.h"
#include "sim/blocks/check_objects.h"
#include "sim/blocks/content_writer.h"
#include "sim/blocks/solo_master.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr uint64_t kHoldMillis = uint64_t{7} * 24 * 3600 * 1000;
constexpr int kCalmRounds = 90;  // of a second each

void DeleteEverything(SoloMaster* master) {
  const auto listing = master->Read<ns::Listing>(ns::GetListing{"/", "", 100'000});
  for (const ns::FileStatus& entry : listing->entries) {
    master->Apply(ns::Delete{"/" + entry.name, true});
  }
}

void AwaitGarbageCollection(const World& world, const SoloMaster& master, uint16_t lineage) {
  const auto has_own_garbage = [&] {
    const NamedObjects objects = FindObjects(master.rows());
    return std::any_of(objects.dead.begin(), objects.dead.end(), [&](const auto& one) {
      return blocks::LineageOf(one.second.stamp) == lineage;
    });
  };
  for (int calm = 0; has_own_garbage(); calm += world.frozen() ? 1 : 0) {
    if (calm == kCalmRounds) Violate("garbage", "a restored cluster keeps its own garbage");
    Sleep(kSecond);
  }
}

void RunSecondCluster(Site site, const kv::MemoryStore::Map& backup,
                      const blocks::BlockManager::Options& options, uint64_t number, Dice* dice) {
  ContentOracle oracle(site.world, site.probes, site.store, options.recovery);
  SoloMaster master(site.world, backup, options);
  master.Watch([&](const auto& command, const auto& reply) { oracle.OnCommand(command, reply); });
  const uint16_t lineage =
      master.Apply(ns::BeginLineage{dice->Between(1, ns::kMostSkipped)}).position.lineage();
  master.Apply(ns::SetSafeMode{false});
  site.masters = &master;
  site.oracle = &oracle;
  site.servers.clear();
  DataServer server(&site, number);
  server.Start();
  Sleep(3 * kSecond);
  ContentWriter writer(&site, number);
  for (uint64_t call = 1; call <= 5; ++call) writer.DoSomething(call, /*own_file=*/false);
  Sleep(dice->Between(0, 5 * kSecond));
  CheckObjects("a restored cluster", master.rows(), *site.store);
  DeleteEverything(&master);
  Sleep(options.gc_delay + 2 * site.options.gc_interval);
  AwaitGarbageCollection(*site.world, master, lineage);
  site.probes->Hit(Probe::kRehearsals);
}

}  // namespace

void RehearseRestore(const Site& production, const blocks::BlockManager::Options& options,
                     uint64_t number) {
  Dice dice(production.world, DecisionKey::Of(5600, number));
  ns::HoldObjects hold{number, production.masters->state().position().packed, kHoldMillis};
  const auto renew = [&] { return production.masters->Do(hold).ok(); };
  if (production.masters->state().volume_count() == 0) return;
  if (renew()) {
    const kv::MemoryStore backup(production.masters->rows());
    // A hold covers only objects that exist when it is made.
    if (renew()) {
      Sleep(dice.Between(0, 20 * kSecond));
      CheckObjects("a backup", backup.contents(), *production.store);
      RunSecondCluster(production, backup.contents(), options, number, &dice);
    }
  }
  hold.millis = 0;
  while (!renew()) Sleep(kSecond);
}

}  // namespace jfs::sim
