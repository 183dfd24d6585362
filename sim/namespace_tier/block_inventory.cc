#include "sim/namespace_tier/block_inventory.h"

#include <set>
#include <utility>
#include <variant>

#include "core/base/concat.h"
#include "sim/model/text.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

using Ask = absl::FunctionRef<ns::Reply(ns::Query)>;

// All pages of the lists.
struct Inventory {
  std::set<std::pair<ns::BlockId, uint64_t>> used, dead;  // with the stamp of the object
  std::set<ns::InodeId> recovering, faulty;
};

Inventory ReadInventory(uint32_t page, Ask ask) {
  Inventory all;
  for (ns::ListUsedObjects query{.limit = page}; true;) {
    const auto used = std::get<ns::UsedObjects>(ask(query).value);
    for (const auto& one : used.objects) all.used.emplace(one.block, one.stamp);
    if ((query.from = used.next).empty()) break;
  }
  for (ns::ListDeadObjects query{.limit = page, .dead_for_millis = 0}; true;) {
    const auto dead = std::get<ns::DeadObjects>(ask(query).value);
    for (const auto& one : dead.objects) all.dead.emplace(one.id.block, one.id.stamp);
    query.after = dead.last;
    if (!dead.more) break;
  }
  for (ns::ListBlockRecoveries query{.limit = page}; true;) {
    const auto recoveries = std::get<ns::BlockRecoveries>(ask(query).value);
    for (const auto& one : recoveries.blocks) all.recovering.insert(one.file_id);
    if ((query.after = recoveries.next) == 0) break;
  }
  for (ns::ListBlockFaults query{.limit = page}; true;) {
    const auto faults = std::get<ns::BlockFaults>(ask(query).value);
    for (const auto& one : faults.blocks) {
      // An extent stays for snapshots that lie between those which have had it.
      if (!one.path.ends_with("/.snapshot")) all.faulty.insert(one.file_id);
    }
    if ((query.after = faults.next) == 0) break;
  }
  return all;
}

void CheckKept(const ns::Block& block, const Inventory& all) {
  for (const ns::Extent& extent : block.object.extents()) {
    const std::pair object(block.id, extent.stamp);
    if (all.used.contains(object) && !all.dead.contains(object)) continue;
    Violate("blocks", Concat("an object of block ", model::TextOf(block), " could be deleted"));
  }
}

void CheckSnapshot(const model::Node& node, ns::SnapshotId id, Ask ask, Inventory* all) {
  for (const auto& [name, child] : node.children) CheckSnapshot(*child, id, ask, all);
  all->faulty.erase(node.id);
  for (const ns::Block& block : node.blocks) CheckKept(block, *all);
  if (!node.captured) return;
  const ns::Reply found = ask(ns::FindCapture{node.blocks.back().id, id});
  for (const ns::Capture& capture : std::get<ns::Captures>(found.value).captures)
    CheckKept(capture.block, *all);
}

// Removes each file from `all->faulty`.
void CheckFiles(const model::Node& node, Ask ask, Inventory* all) {
  for (const auto& [name, child] : node.children) CheckFiles(*child, ask, all);
  for (const auto& [name, snapshot] : node.snapshots)
    CheckSnapshot(*snapshot.copy, snapshot.id, ask, all);
  all->faulty.erase(node.id);
  if (node.recovering && !node.blocks.empty() && !all->recovering.contains(node.id)) {
    Violate("liveness", Concat("nobody is told to recover the last block of file ", node.id));
  }
  for (const ns::Block& block : node.blocks) {
    auto found = std::get<ns::BlockState>(ask(ns::FindBlock{node.id, block.id}).value);
    found.block.object.lost = false;  // the model checks it in locations
    if (found.block.id != block.id || found.block.object != block.object) {
      Violate("blocks",
              Concat("block ", model::TextOf(block), " is found as ", model::TextOf(found.block)));
    }
    CheckKept(block, *all);
  }
}

}  // namespace

void CheckBlockInventory(const std::vector<model::Tree>& roots, uint32_t page, Ask ask) {
  Inventory all = ReadInventory(page, ask);
  for (const model::Tree& root : roots) CheckFiles(*root, ask, &all);
  if (!all.faulty.empty()) {
    Violate("blocks",
            Concat("a fault is listed for file ", *all.faulty.begin(), ", which is deleted"));
  }
}

}  // namespace jfs::sim
