#include "sim/operator_tier/orphan_drill.h"

#include <string>
#include <vector>

#include "core/base/concat.h"
#include "sim/blocks/check_objects.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

void CheckUsedObjects(const Production& cluster, Dice* dice) {
  const std::vector<ns::VolumeInfo> volumes = cluster.masters.state().volumes();
  NamedObjects unlisted = FindObjects(cluster.masters.rows());
  ns::ListUsedObjects query{.limit = static_cast<uint32_t>(dice->Between(1, 30))};
  do {
    const auto page = std::get<ns::UsedObjects>(cluster.Require(query));
    for (const ns::UsedObjects::One& one : page.objects) {
      for (const ns::VolumeInfo& volume : volumes)
        unlisted.needed.erase(blocks::ObjectName(volume.id, {one.block, one.stamp}));
    }
    query.from = page.next;
  } while (!query.from.empty());
  for (const auto& [name, file] : FindObjects(cluster.masters.rows()).needed) {
    if (unlisted.needed.contains(name)) Violate("garbage", name + " is not listed as used");
  }
}

void CheckOnlyForSuperusers(const Production& cluster) {
  const ns::Query queries[] = {ns::ListUsedObjects{},     ns::ListDeadObjects{}, ns::ListVolumes{},
                               ns::ListBlockRecoveries{}, ns::ListCaptures{},    ns::FindCapture{},
                               ns::FindBlock{},           ns::FindExtent{}};
  for (const ns::Query& query : queries) {
    const auto answer = cluster.masters.AskAs({.user = "mallory"}, {},
                                              [&](auto&) { return MasterGroup::Plan(query); });
    if (answer.ok() && answer->reply.code != ns::Code::kSuperuserRequired)
      Violate("reply", "any user can ask what data servers ask");
  }
}

}  // namespace

void DrillOrphanSearch(const Production& cluster, Rack* rack, Dice* dice,
                       absl::FunctionRef<void()> work) {
  constexpr Duration kInterval = 6 * kSecond;
  CheckOnlyForSuperusers(cluster);
  CheckUsedObjects(cluster, dice);

  const blocks::DataNodeOptions usual = rack->site().options;
  blocks::DataNodeOptions options = usual;
  options.orphan_interval = kInterval;
  options.deletes_orphans = dice->Percent(75);
  options.most_orphans_percent = dice->Percent(75) ? 100 : 0;
  rack->RestartWith(options);
  Sleep(kInterval);

  BlockStore& store = *cluster.site.store;
  const std::string volume = cluster.masters.state().volumes().front().id;
  const uint64_t stamp = std::get<ns::NewStamps>(cluster.Require(ns::ReserveStamps{})).first;
  const std::string orphan = blocks::ObjectName(volume, {1, stamp});
  // Of another branch, of a later lineage, and not reserved yet. Their writers may be at work.
  std::vector<std::string> kept = {orphan + ".bak"};
  for (const int shift : {40, static_cast<int>(ns::kLineageShift), 30}) {
    kept.push_back(blocks::ObjectName(volume, {2, stamp + (uint64_t{1} << shift)}));
    kept.push_back(blocks::CutMarkerName(volume, {3, stamp + (uint64_t{1} << shift)}));
  }
  store.Plant(orphan);
  for (const std::string& name : kept) store.Plant(name);
  Sleep(kInterval / 2);
  if (store.WasDeleted(orphan)) Violate("garbage", "one search suffices to delete an orphan");
  work();
  cluster.faults.SleepUndisturbed(5 * kInterval);

  if (!options.deletes_orphans || options.most_orphans_percent == 0) kept.push_back(orphan);
  for (const std::string& name : kept) {
    if (store.WasDeleted(name)) Violate("garbage", "the orphan search deletes " + name);
    store.Unplant(name);
  }
  rack->RestartWith(usual);
}

}  // namespace jfs::sim
