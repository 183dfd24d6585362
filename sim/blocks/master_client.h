#ifndef SIM_BLOCKS_MASTER_CLIENT_H_
#define SIM_BLOCKS_MASTER_CLIENT_H_

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "core/data_node/leader_chooser.h"
#include "core/net/master_selector.h"
#include "sim/blocks/master_group.h"
#include "sim/world/dice.h"

namespace jfs::sim {

struct HeartbeatResponse {
  bool leads = false;
  bool cache_accepted = false;
  blocks::DataServerRegistry::Succession succession = {};
  net::MasterSet announced = {};
};

// The addresses in a client's configuration, and the masters that have them at present.
class MasterNetwork {
 public:
  virtual ~MasterNetwork() = default;
  virtual std::vector<net::HostPort> addresses() const = 0;
  // Returns whether the address is one of the site's own masters, and not another cluster's.
  virtual bool IsOwn(const net::HostPort& address) const = 0;
  // Like MasterGroup::Ask, but `selector` must find the leader. `list`, which may be null, learns
  // what the masters announce.
  virtual absl::StatusOr<MasterGroup::Answer> Ask(net::MasterSelector* selector,
                                                  net::MasterList* list, MasterGroup::Planner plan,
                                                  Duration timeout) = 0;
  // Returns nothing unless a master accepts it at once.
  virtual std::optional<HeartbeatResponse> Heartbeat(const net::HostPort& address,
                                                     const blocks::DataServerInfo& server,
                                                     const blocks::CacheReport& cached) = 0;
};

// Returns what a data server gets for the leader's answer to its request.
absl::StatusOr<blocks::MasterResponse> RespondToDataServer(
    const blocks::MasterRequest& request, const absl::StatusOr<MasterGroup::Answer>& answer,
    Micros now);

// A data server's pool of connections to a MasterNetwork.
class MasterClient final : public blocks::LeaderClient {
 public:
  MasterClient(World* world, MasterNetwork* network, DecisionKey who,
               net::MasterSelector::Options options, Duration timeout = kCallTimeout)
      : world_(world),
        network_(network),
        dice_(world, who),
        options_(std::move(options)),
        timeout_(timeout) {}

  net::MasterList* list() const { return options_.masters.get(); }

  std::optional<Leader> last_leader() override { return last_leader_; }
  std::unique_ptr<LeaderClient> PinnedTo(const net::HostPort& address, Duration timeout) override;
  absl::StatusOr<blocks::MasterResponse> Call(const blocks::MasterRequest& request) override;

 private:
  World* const world_;
  MasterNetwork* const network_;
  Dice dice_;
  const net::MasterSelector::Options options_;
  const Duration timeout_;
  std::optional<Leader> last_leader_;
  std::vector<std::unique_ptr<net::MasterSelector>> idle_;
};

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_MASTER_CLIENT_H_
