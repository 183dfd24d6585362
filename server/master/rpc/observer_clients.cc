#include "server/master/rpc/observer_clients.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/overload.h"
#include "core/ns/api/server_list.h"

namespace jfs::master {

bool ObserverClients::Add(const rpc::IpcCall& call) {
  if (!call.state_id.has_value() || call.identity.client_id.empty()) return false;
  Remember(call.identity.client_id);
  return true;
}

ns::Position ObserverClients::FindSeen(const rpc::IpcCall& call) {
  // Positions are positive. Other numbers say that the client has seen nothing yet.
  if (call.state_id.value_or(0) <= 0) return {};
  const std::string& client = call.identity.client_id;
  if (!recent_.contains(client)) {
    if (!older_.contains(client)) return {};
    Remember(client);
  }
  return {static_cast<uint64_t>(*call.state_id)};
}

void ObserverClients::Remember(const std::string& client) {
  if (recent_.size() >= kRemembered) older_ = std::exchange(recent_, {});
  recent_.insert(client);
}

ns::Position RouterObserver::OnCall(const rpc::IpcCall& call, bool observes, Micros now) {
  if (!observes) follows_since_ = now;
  if (now < follows_since_ + delay_ || call.state_id.value_or(0) <= 0) return {};
  return {static_cast<uint64_t>(*call.state_id)};
}

bool KnowsLocations(const blocks::DataServerRegistry& servers, const ns::Reply& reply) {
  const auto has_blocks = [](const ns::BlockLocations& file) {
    return file.last_block.has_value();
  };
  const bool names_blocks = std::visit(
      Overload{
          [&](const ns::BlockLocations& file) { return has_blocks(file); },
          [&](const ns::LocatedStatus& status) {
            return status.locations.has_value() && has_blocks(*status.locations);
          },
          [&](const ns::Listing& listing) {
            return std::any_of(listing.locations.begin(), listing.locations.end(), has_blocks);
          },
          [](const auto&) { return false; },
      },
      reply.value);
  if (!names_blocks) return true;
  if (servers.exist() && servers.CountReady() == 0) return false;
  // The leader may hear a writer that this master does not.
  const std::vector<std::string> writers = ns::ServersIn(reply.server);
  return std::all_of(writers.begin(), writers.end(),
                     [&](const std::string& id) { return servers.FindLive(id) != nullptr; });
}

}  // namespace jfs::master
