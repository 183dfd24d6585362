#ifndef SERVER_MASTER_CONFIG_WEB_CONFIG_H_
#define SERVER_MASTER_CONFIG_WEB_CONFIG_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "net/host_list.h"
#include "net/master_hosts.h"
#include "net/socket.h"
#include "server/daemon/config_reader.h"

namespace jfs::master {

// The settings of WebHDFS. docs/reference/webhdfs.md explains them.
struct WebConfig {
  bool webhdfs = false;
  net::HostList hosts;             // who may use it, besides this machine
  std::vector<std::string> names;  // what clients may call this master
  uint64_t max_requests = 0;
  // For data servers: the texts of `hosts` and of the Routers' hosts.
  std::string hosts_text, router_hosts_text;
  // All of jfs.namespace.server.rpc-address. Config has only its own entry with the backend ots.
  std::vector<net::HostPort> rpc_addresses;
};

absl::StatusOr<WebConfig> ReadWebConfig(const daemon::ConfigReader& reader,
                                        const std::shared_ptr<const net::MasterHosts>& masters,
                                        std::vector<std::string> own_names);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_WEB_CONFIG_H_
