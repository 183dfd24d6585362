#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/file_client.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class LocalityActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    const Micros began = cluster.site.world->now();
    const std::vector<blocks::DataServerInfo> live = cluster.Manager()->servers().live();
    if (live.empty()) return;
    const blocks::DataServerInfo& favored = live[dice->Between(0, live.size() - 1)];
    const std::string path = Concat("/local-", began.value);
    const std::string bytes = BlockContent(began.value, path, 0, 100);
    FileClient client(&cluster.site, path);
    // Clients name a host by its address, or with or without its domain.
    const std::string hosts[] = {favored.host_name, favored.address,
                                 favored.host_name + ".example.com"};
    client.set_placement({.place = {favored.address, favored.rack},
                          .avoids_local = dice->Percent(50),
                          .favored = {Concat(hosts[++turns_ % 3], ":", favored.data_port)}});
    if (client.Sync(path, bytes).ok()) {
      const bool first = client.StagingOf(path).servers.front()->id() == favored.id;
      if (!first && favored.in_service() && favored.healthy() && !cluster.faults.Excuses(began))
        Violate("locality", "a block is not written to the server that its writer favors");
      if (client.Close(path).ok() && client.Read(path).ok())
        CheckLocations(cluster, path, bytes, began);
    }
    cluster.Require(ns::Delete{path});
  }

 private:
  static void CheckLocations(const Production& cluster, const std::string& path,
                             const std::string& bytes, Micros began) {
    Sleep(kSecond);
    const std::set<std::string> caching = FindCaching(cluster.site, bytes);
    if (caching.empty()) return;
    Sleep(4 * kSecond);  // for the cache reports
    const auto file = std::get<ns::BlockLocations>(cluster.Require(ns::GetBlockLocations{path}));
    std::set<std::string> located;
    for (const auto* server :
         cluster.Manager()->Locate(file.blocks.at(0), {}, /*for_scheduler=*/true))
      located.insert(server->id);
    if (located != caching && caching == FindCaching(cluster.site, bytes) &&
        !cluster.faults.Excuses(began)) {
      Violate("locality", Concat("a scheduler is sent to ", located.size(), " servers, but ",
                                 caching.size(), " have cached ", path));
    }
  }

  uint64_t turns_ = 0;
};

}  // namespace

std::unique_ptr<Actor> MakeLocalityActor() { return std::make_unique<LocalityActor>(); }

}  // namespace jfs::sim
