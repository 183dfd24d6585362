#include "sim/operator_tier/orphan_drill.h"

#include <string>
#include <vector>

#include "core/base/concat.h"
#include "sim/blocks/check_objects.h"
#include "sim/operator_tier/installation.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr Duration kSearchInterval = 6 * kSecond;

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

uint64_t TakeStamp(const Production& cluster) {
  return std::get<ns::NewStamps>(cluster.Require(ns::ReserveStamps{})).first;
}

std::string FirstVolume(const Production& cluster) {
  return cluster.masters.state().volumes().front().id;
}

// Plants objects, and checks after `wait` that none was deleted.
void ExpectKept(const Production& cluster, const std::vector<std::string>& names, const char* which,
                absl::FunctionRef<void()> wait) {
  BlockStore& store = *cluster.site.store;
  for (const std::string& name : names) store.Plant(name);
  wait();
  for (const std::string& name : names) {
    if (store.WasDeleted(name))
      Violate("garbage", Concat("the orphan search deletes ", name, which));
    store.Unplant(name);
  }
}

void ExpectOrphanKept(const Production& cluster, const char* when,
                      Duration time = 4 * kSearchInterval) {
  ExpectKept(cluster, {blocks::ObjectName(FirstVolume(cluster), {1, TakeStamp(cluster)})}, when,
             [time] { Sleep(time); });
}

// Returns names that no search may ever delete.
std::vector<std::string> NameNonOrphans(const Production& cluster) {
  const std::string volume = FirstVolume(cluster);
  const uint64_t stamp = TakeStamp(cluster);
  const auto file = std::get<ns::BlockLocations>(cluster.Require(ns::GetBlockLocations{kHeirloom}));
  std::vector<std::string> names = {blocks::ObjectName(volume, {1, stamp}) + ".bak",
                                    blocks::CutMarkerName(volume, {file.blocks.at(0).id, stamp})};
  // Of another branch, of a later lineage, and not reserved yet. Their writers may be at work.
  for (const int shift : {40, static_cast<int>(ns::kLineageShift), 30}) {
    names.push_back(blocks::ObjectName(volume, {2, stamp + (uint64_t{1} << shift)}));
    names.push_back(blocks::CutMarkerName(volume, {3, stamp + (uint64_t{1} << shift)}));
  }
  // A recovery may yet salvage this object.
  names.push_back(blocks::CutMarkerName(volume, {2, stamp}));
  return names;
}

}  // namespace

void DrillOrphanSearch(const Production& cluster, Rack* rack, Dice* dice,
                       absl::FunctionRef<void()> work) {
  CheckOnlyForSuperusers(cluster);
  CheckUsedObjects(cluster, dice);

  const blocks::DataNodeOptions usual = rack->site().options;
  const auto restart = [&](bool deletes, uint32_t most_percent) {
    blocks::DataNodeOptions options = usual;
    options.orphan_interval = kSearchInterval;
    options.deletes_orphans = deletes;
    options.most_orphans_percent = most_percent;
    rack->RestartWith(options);
    Sleep(kSearchInterval);
  };
  restart(/*deletes=*/false, 100);
  ExpectOrphanKept(cluster, " although it should only report");
  restart(/*deletes=*/true, 0);
  ExpectOrphanKept(cluster, " although there are too many orphans");

  restart(/*deletes=*/true, 100);
  ExpectOrphanKept(cluster, " after one search", kSearchInterval / 2);
  ExpectKept(cluster, NameNonOrphans(cluster), ", which is no orphan", [&] {
    work();
    cluster.faults.SleepUndisturbed(5 * kSearchInterval);
  });
  const ns::MirrorRecord mirror = cluster.masters.state().mirror().record;
  if (mirror.state == ns::MirrorState::kOn && !mirror.whole) {
    cluster.masters.SetMirrorLink(false);
    ExpectOrphanKept(cluster, " although another cluster may have the mirror");
    cluster.masters.SetMirrorLink(true);
  }
  const Micros until = cluster.faults.EndOf(5 * kSearchInterval);
  cluster.Require(ns::HoldObjects{ns::kInheritedHold, 0, 5 * kSearchInterval / kMillisecond});
  const std::string held = blocks::ObjectName(FirstVolume(cluster), {1, TakeStamp(cluster)});
  if (const Micros now = cluster.site.world->now(); now < until)
    ExpectKept(cluster, {held}, " against an inherited hold", [&] { Sleep(until - now); });
  rack->RestartWith(usual);
}

}  // namespace jfs::sim
