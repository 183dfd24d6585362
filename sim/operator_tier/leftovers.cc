#include "sim/operator_tier/leftovers.h"

#include <algorithm>
#include <optional>
#include <set>
#include <variant>

#include "core/base/concat.h"
#include "core/blocks/object_format.h"
#include "core/blocks/ownership.h"
#include "core/ns/rows/keys.h"

namespace jfs::sim {
namespace {

std::string FindLeftoverRow(const Deployment& masters) {
  using enum ns::Prefix;
  const kv::MemoryStore::Map& rows = masters.rows();
  for (const ns::Prefix prefix :
       {kBlock, kFilePlace, kDeadObject, kSavedRow, kKeptExtent, kKeptNames, kKeptIndex, kCapture,
        kStoredCapture, kPendingObject}) {
    const auto row = rows.lower_bound(ns::PrefixOf(prefix));
    if (row != rows.end() && row->first.starts_with(ns::PrefixOf(prefix)))
      return "the row " + ns::KeyText(row->first);
  }
  const ns::Namespace::FaultCounts faults = masters.state().block_faults();
  return faults.missing + faults.corrupt > 0 ? "the mark of a lost object" : "";
}

std::string FindLeftoverObject(const Deployment& masters, const BlockStore& store) {
  const std::string volume = masters.state().volumes().front().id;
  // Drills and copies may have the lineage of production, unless that is the first cluster.
  const uint16_t lineage = masters.state().position().lineage();
  std::set<ns::BlockId> with_objects;
  for (const auto& [name, bytes] : store.objects()) {
    if (const auto id = blocks::ParseObjectName(volume, name)) with_objects.insert(id->block);
  }
  for (const auto& [name, bytes] : store.objects()) {
    std::optional<blocks::ObjectId> id = blocks::ParseCutMarkerName(volume, name);
    if (id.has_value() && with_objects.contains(id->block)) continue;
    if (!id.has_value()) id = blocks::ParseObjectName(volume, name);
    // A copy of the disks may have used stamps that production has yet to reach.
    if (!id.has_value() || id->stamp > masters.state().cluster_mode().last_stamp) continue;
    if (blocks::LineageOf(id->stamp) < std::max<uint16_t>(lineage, 2)) return "the object " + name;
  }
  return "";
}

// A cluster must delete its own objects without the orphan search, once it has heard of them.
std::string FindForgottenObject(const Deployment& masters, const Site& site) {
  const uint64_t last_stamp = masters.state().cluster_mode().last_stamp;
  for (const ns::VolumeInfo& volume : masters.state().volumes()) {
    const BlockStore& store = volume.uri == site.store->uri() ? *site.store : *site.second_store;
    for (const blocks::ObjectId& id : site.handed_over) {
      const std::string name = blocks::ObjectName(volume.id, id);
      const bool own = id.stamp <= last_stamp && last_stamp - id.stamp < UINT32_MAX;
      if (own && store.objects().contains(name) && !store.WasDeleted(name))
        return "the reported object " + name;
    }
  }
  return "";
}

}  // namespace

void DeleteEverything(const Production& cluster) {
  const auto list = std::get<ns::SnapshotList>(cluster.Require(ns::ListSnapshots{}));
  for (const ns::SnapshotList::Root& root : list.roots) {
    cluster.Require(ns::ScheduleSnapshots{root.path, {}});
    cluster.DeleteSnapshots(root.path);
  }
  for (const std::string& name : cluster.List("/")) cluster.Require(ns::Delete{"/" + name, true});
}

std::string FindLeftover(const Deployment& masters, const Rack& rack) {
  if (std::string row = FindLeftoverRow(masters); !row.empty()) return row;
  for (const auto& server : rack.servers()) {
    const std::optional<blocks::DataServerInfo> self = server->DescribeIfCalm();
    // Here, a connection whose other end is gone outlasts the run: see the rack's packet timeout.
    if (self.has_value() && self->open_blocks > self->written_blocks)
      return Concat("a replica on ", self->id);
  }
  if (std::string own = FindForgottenObject(masters, rack.site()); !own.empty()) return own;
  // Only the orphan search finds what crashes and ways back have left.
  if (rack.site().options.orphan_interval == 0) return "";
  return FindLeftoverObject(masters, *rack.site().store);
}

}  // namespace jfs::sim
