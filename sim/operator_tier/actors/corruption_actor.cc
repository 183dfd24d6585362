#include <algorithm>
#include <string>
#include <variant>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/file_client.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class CorruptionActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    // Readers would get the intact copy in the cache.
    const bool hidden = cluster.site.cache_bytes > 0 && !Scrubs(cluster);
    if (dice->Percent(50) || hidden) return;
    const Micros began = cluster.site.world->now();
    const std::string directory = Concat("/fragile-", began.value);
    std::string path = directory + "/file";
    const std::string bytes = BlockContent(began.value, path, 0, dice->Between(16, 2000));
    FileClient client(&cluster.site, path);
    // After a fault, there can be a second object, or a late upload of the same one.
    if (client.Sync(path, bytes).ok() && client.Close(path).ok() &&
        !cluster.faults.Excuses(began)) {
      cluster.MakeSnapshottable(directory);
      cluster.Require(ns::CreateSnapshot{directory, "only"});
      if (dice->Percent(50)) {
        cluster.Require(ns::Delete{path});
        path = directory + "/.snapshot/only/file";
      }
      CorruptAndRepair(cluster, client, directory, path, bytes, dice);
    }
    cluster.DeleteSnapshots(directory);
    cluster.Require(ns::Delete{directory, true});
  }

 private:
  static bool Scrubs(const Production& cluster) {
    return cluster.site.options.scrub_bytes_per_second > 0;
  }

  static bool IsReported(const Production& cluster, const std::string& path) {
    const auto faults = std::get<ns::BlockFaults>(cluster.Require(ns::ListBlockFaults{0, 1000}));
    return std::ranges::any_of(faults.blocks, [&](const auto& one) {
      return one.path == path && one.fault == ns::BlockFault::kCorrupt;
    });
  }

  static void CorruptAndRepair(const Production& cluster, const FileClient& client,
                               const std::string& directory, const std::string& path,
                               const std::string& bytes, Dice* dice) {
    BlockStore& store = *cluster.site.store;
    const auto object = std::ranges::find_if(
        store.objects(), [&](const auto& one) { return one.second.starts_with(bytes); });
    if (object == store.objects().end()) Violate("files", path + " is closed, but not stored");
    const std::string name = object->first;
    const size_t offset = dice->Between(0, object->second.size() - 1);

    store.FlipBit(name, offset);
    cluster.faults.Await("the report of a corrupt object", [&] {
      if (!Scrubs(cluster) && client.Read(path).value_or(bytes) != bytes)
        Violate("files", path + " gives corrupt bytes");
      return IsReported(cluster, path);
    });
    const ns::SnapshotList::One snapshot = cluster.DescribeSnapshot(directory);
    if ((snapshot.durable || !snapshot.damaged) && IsReported(cluster, path))
      Violate("files", "a snapshot with a corrupt object is listed as intact");
    store.FlipBit(name, offset);
    cluster.faults.Await("the return of a repaired file", [&] {
      return !IsReported(cluster, path) && client.Read(path).value_or("") == bytes &&
             !cluster.DescribeSnapshot(directory).damaged;
    });
  }
};

}  // namespace

std::unique_ptr<Actor> MakeCorruptionActor() { return std::make_unique<CorruptionActor>(); }

}  // namespace jfs::sim
