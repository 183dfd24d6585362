#ifndef SERVER_MASTER_CONFIG_WEB_CONFIG_H_
#define SERVER_MASTER_CONFIG_WEB_CONFIG_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "net/host_list.h"
#include "net/socket.h"
#include "server/daemon/config_reader.h"

namespace jfs::master {

// The settings of WebHDFS. docs/reference/webhdfs.md explains them.
struct WebConfig {
  bool webhdfs = false;
  net::HostList hosts;             // who may use it, besides this machine
  std::vector<std::string> names;  // what clients may call this master
  uint64_t max_requests = 0;
  // For data servers: the texts of `hosts` and of the Routers' hosts, and what "masters" stands
  // for.
  std::string hosts_text, router_hosts_text;
  std::vector<std::string> masters;
  // All of jfs.namespace.server.rpc-address. Config has only its own entry with the backend ots.
  std::vector<net::HostPort> rpc_addresses;
};

// `masters` are those of Config.
absl::StatusOr<WebConfig> ReadWebConfig(const daemon::ConfigReader& reader,
                                        const std::vector<net::HostPort>& masters,
                                        std::string_view machine_name);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_WEB_CONFIG_H_
