#ifndef SIM_OPERATOR_TIER_RACK_H_
#define SIM_OPERATOR_TIER_RACK_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/blocks/data_server.h"
#include "sim/operator_tier/deployment.h"

namespace jfs::sim {

// Two data servers. They work for whichever masters have the address in their configuration, so
// they can outlive a cluster. It must outlive the events of its world.
class Rack final : private MasterNetwork {
 public:
  // Starts the servers. `site` needs no oracle or masters. `number` is unique in the run.
  Rack(Site site, Deployment* masters, uint64_t number);

  // Other masters take the address.
  void ConnectTo(Deployment* masters) { site_.masters = masters_ = masters; }
  // The configuration also lists the addresses of a former site. These masters have them, if any.
  void SetFormerSite(Deployment* masters) { former_ = masters; }
  // Each server loses its disks, or stays away for longer than a block recovery waits.
  void LoseServers(Dice* dice);
  void CutPower(Duration down);
  // Drains each server, and replaces its machine if that is called safe.
  void ReplaceServers();
  // Restarts the servers with other settings, which may include a cache.
  void Reconfigure(Dice* dice);
  void RestartWith(const blocks::DataNodeOptions& options);
  // Restarts them for a while with an empty store at the same address, as if a share were not
  // mounted. Throws a Violation if they take it for theirs.
  void StartWithoutStore(Duration time);
  void Halt();
  // See Site::on_removal.
  void WatchRemovals(decltype(Site::on_removal) watcher) { site_.on_removal = std::move(watcher); }

  uint64_t number() const { return number_; }
  const std::vector<std::unique_ptr<DataServer>>& servers() const { return servers_; }
  const Site& site() const { return site_; }
  // For commands that run beside the procedures.
  Threads& admin() { return admin_; }
  // Servers that a fault troubles do not count.
  bool IsAnyReady() const;
  // Returns whether a file on a staging disk begins with these bytes, or has them `anywhere`.
  bool Has(const std::string& bytes, bool anywhere = false) const;

 private:
  Deployment* ClusterAt(const net::HostPort& address) const;

  std::vector<net::HostPort> addresses() const override;
  bool IsOwn(const net::HostPort& address) const override;
  absl::StatusOr<MasterGroup::Answer> Ask(net::MasterSelector* selector, net::MasterList* list,
                                          MasterGroup::Planner plan, Duration timeout) override;
  std::optional<HeartbeatResponse> Heartbeat(const net::HostPort& address,
                                             const blocks::DataServerInfo& server,
                                             const blocks::CacheReport& cached) override;

  Deployment* masters_ = nullptr;
  Deployment* former_ = nullptr;
  const uint64_t number_;
  ContentOracle unused_;  // it hears of no writer
  BlockStore empty_store_;
  Site site_;
  std::vector<std::unique_ptr<DataServer>> servers_;
  Threads admin_{site_.world};
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_RACK_H_
