#include <map>
#include <string>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/data_node/pipeline/block_reader.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/file_client.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class ScanActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    const Micros began = cluster.site.world->now();
    const std::string directory = Concat("/scan-", began.value);
    FileClient client(&cluster.site, directory);
    std::map<std::string, std::string> files;
    for (uint64_t left = dice->Between(5, 12); left > 0; --left) {
      const std::string path = Concat(directory, "/", left + 10);
      cluster.Put(&client, path, files[path] = BlockContent(began.value, path, 0, 100));
    }
    // The reader skips this one.
    const auto cold = files.extract(files.rbegin()->first);
    cluster.Require(ns::SetStoragePolicy{cold.key(), ns::StoragePolicy::kCold});
    Sleep(kSecond);
    for (const auto& [path, bytes] : files) Evict(cluster, path);
    Evict(cluster, cold.key());
    Sleep(3 * kSecond);  // for the cache reports
    const bool evicted = !IsCached(cluster.site, cold.mapped());

    for (auto at = files.begin(); at != files.end(); ++at) {
      const absl::StatusOr<std::string> read = client.Scan(at->first);
      if (read.ok() ? *read != at->second : !cluster.faults.Excuses(began))
        Violate("files", Concat("a scan cannot read ", at->first, ": ", MessageOf(read.status())));
      // The next file may be on its way into a cache.
      if (const auto next = std::next(at); next != files.end() && dice->Percent(10)) {
        next->second = BlockContent(began.value + 1, next->first, 0, 100);
        cluster.Put(&client, next->first, next->second);
      }
    }
    if (evicted && IsCached(cluster.site, cold.mapped()) && !cluster.faults.Excuses(began))
      Violate("locality", "a scan has brought a COLD file into a cache");
    cluster.Require(ns::Delete{directory, true});
  }

 private:
  static bool IsCached(const Site& site, const std::string& bytes) {
    return !FindCaching(site, bytes).empty();
  }

  static void Evict(const Production& cluster, const std::string& path) {
    const auto file = std::get<ns::BlockLocations>(cluster.Require(ns::GetBlockLocations{path}));
    const ns::BlockState known{.file_id = file.file_id, .block = file.blocks.at(0)};
    for (const auto& [id, server] : cluster.site.servers) {
      const auto evict = [known](const blocks::Context& context) -> absl::StatusOr<std::string> {
        JFS_ASSIGN_OR_RETURN(auto reader, blocks::BlockReader::OfStored(context, known));
        JFS_RETURN_IF_ERROR(reader.Evict());
        return "";
      };
      server->Serve(evict, kSecond).IgnoreError();
    }
  }
};

}  // namespace

std::unique_ptr<Actor> MakeScanActor() { return std::make_unique<ScanActor>(); }

}  // namespace jfs::sim
