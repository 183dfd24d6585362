#include "server/master/config/master_set.h"

#include <string>

#include "core/base/concat.h"
#include "server/master/config/storage_options.h"

namespace jfs::master {

MasterInfo ToMasterInfo(const raft::Server& server) {
  const auto parse = [](const std::string& text) {
    return net::ParseHostPort(text).value_or(net::HostPort{"invalid", 0});
  };
  return {server.node, parse(server.address.peer), parse(server.address.client), server.voter,
          server.transition};
}

std::vector<MasterInfo> ListMasters(const Config& config, const raft::Membership& membership) {
  std::vector<MasterInfo> out;
  for (const raft::Server& server : membership.configuration.servers) {
    out.push_back(ToMasterInfo(server));
  }
  if (out.size() == 1 && out[0].node == config.self && out[0].address != config.own_peer) {
    if (config.own_peer.port != 0) out[0].address = config.own_peer;
    out[0].client = config.own_client;
  }
  if (!out.empty()) return out;
  if (config.self != config.place || config.backend != Backend::kRaft) {
    return {{config.self, config.shown_address(), config.own_client}};
  }
  for (size_t i = 0; i < config.masters.size(); ++i) {
    // Without a list of their client addresses, all masters have the same port.
    out.push_back({NodeId(i + 1), config.masters[i],
                   config.rpc_addresses.empty()
                       ? net::HostPort{config.masters[i].host, config.rpc_port}
                       : config.rpc_addresses[i]});
  }
  return out;
}

absl::Status CheckOwnAddresses(const MasterInfo& self, const Config& config,
                               const net::HostPort& own_peer) {
  // The file of a master that has proven itself may call its host by another name.
  const bool is_new = !self.voter && self.transition != raft::Transition::kNone &&
                      self.transition != raft::Transition::kLeaves;
  if (self.address == own_peer && self.client.port == config.rpc_port &&
      (!is_new || self.client == config.own_client)) {
    return absl::OkStatus();
  }
  return absl::FailedPreconditionError(Concat(
      "the cluster knows this master as ", self.address.ToString(), "=", self.client.ToString(),
      ", but its configuration says ", own_peer.ToString(), "=", config.own_client.ToString(),
      ". Correct the configuration, or abort the change, empty namespace.meta-dir, and add this "
      "master again"));
}

net::PeerTransport::Options MakePeerOptions(const Config& config) {
  const SecurityConfig& security = config.security;
  return {.self = config.self,
          .configuration_hash = config.configuration_hash(),
          .hosts = security.peer_hosts,
          .masters = security.masters,
          .tls = security.peer_tls,
          .tls_files = security.peer_tls_files,
          .dial_from_own_address = !security.peer_bind_host.empty(),
          .seed = TrueRandom()};
}

}  // namespace jfs::master
