#include "server/master/config/master_set.h"

#include <string>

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
