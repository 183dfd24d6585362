#include "server/master/config/web_config.h"

#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/net/comma_list.h"

namespace jfs::master {
namespace {

constexpr char kWebHdfsHosts[] = "namespace.webhdfs.hosts";
constexpr char kWebHdfsNames[] = "namespace.webhdfs.names";

}  // namespace

absl::StatusOr<WebConfig> ReadWebConfig(const daemon::ConfigReader& reader,
                                        const std::shared_ptr<const net::MasterHosts>& masters,
                                        std::vector<std::string> own_names) {
  WebConfig out = {.names = std::move(own_names)};
  JFS_RETURN_IF_ERROR(reader.Bool("dfs.webhdfs.enabled", &out.webhdfs));
  for (const std::string& entry :
       net::SplitAtCommas(reader.Text("jfs.namespace.server.rpc-address"))) {
    JFS_ASSIGN_OR_RETURN(net::HostPort address, net::ParseHostPort(entry));
    out.names.push_back(address.host);
    out.rpc_addresses.push_back(std::move(address));
  }
  for (const std::string& host : masters->hosts()) out.names.push_back(host);
  if (!reader.Text(kWebHdfsHosts).empty()) {
    JFS_RETURN_IF_ERROR(reader.Hosts(kWebHdfsHosts, masters, &out.hosts));
  }
  out.hosts_text = reader.Text(kWebHdfsHosts);
  for (const std::string& user : net::SplitAtCommas(reader.Text("dfs.namenode.ip-proxy-users"))) {
    out.router_hosts_text += Concat(out.router_hosts_text.empty() ? "" : ",",
                                    reader.Text(Concat("hadoop.proxyuser.", user, ".hosts")));
  }
  JFS_RETURN_IF_ERROR(reader.Number("namespace.webhdfs.max-requests", &out.max_requests));
  for (const std::string& name : net::SplitAtCommas(reader.Text(kWebHdfsNames))) {
    if (name.find_first_of(":/* ") != std::string::npos) {
      return reader.Error(kWebHdfsNames,
                          Concat("'", name, "' is not a host name: give it without port and *"));
    }
    out.names.push_back(name);
  }
  return out;
}

}  // namespace jfs::master
