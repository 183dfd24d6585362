#include "sim/operator_tier/heartbeat_port.h"

#include <string>

namespace jfs::sim {

std::optional<HeartbeatResponse> HeartbeatPort::Accept(const blocks::DataServerInfo& server,
                                                       const blocks::CacheReport& cached) {
  if (master_->paused()) {
    std::erase_if(waiting_, [&](const auto& earlier) { return earlier.id == server.id; });
    waiting_.push_back(server);
    return std::nullopt;
  }
  DeliverWaiting();
  const bool accepted = Deliver(server);
  blocks::DataServerRegistry& servers = manager_->servers();
  servers.Expire(world_->now());
  manager_->caches().Sweep([&](const std::string& id) { return servers.FindLive(id) != nullptr; });
  if (!accepted) return std::nullopt;
  return HeartbeatResponse{.leads = master_->status().serving,
                           .cache_accepted = manager_->caches().Apply(server.id, cached),
                           .succession = servers.SuccessionOf(server.id)};
}

void HeartbeatPort::OnStep() {
  manager_->Follow(master_->node().state(), world_->now());
  DeliverWaiting();
}

void HeartbeatPort::DeliverWaiting() {
  for (const blocks::DataServerInfo& server : std::exchange(waiting_, {})) Deliver(server);
}

bool HeartbeatPort::Deliver(const blocks::DataServerInfo& server) {
  if (master_->status().serving && manager_->ShowsRollback(server, *master_->node().state())) {
    master_->Take(
        node::PositionSeen{server.seen.position, "a data server", server.seen.last_stamp});
  }
  return manager_->OnHeartbeat(server, world_->now()).ok();
}

}  // namespace jfs::sim
