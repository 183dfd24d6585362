#include "server/master/web_routes.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"

#include "core/base/concat.h"
#include "net/http/html.h"
#include "server/daemon/http_settings.h"
#include "server/master/config/master_set.h"
#include "server/master/status/namenode_pages.h"
#include "server/webhdfs/fsck_page.h"
#include "server/webhdfs/gateway.h"
#include "server/webhdfs/request.h"

namespace jfs::master {
namespace {

// Returns the client addresses of all masters for the first namespace, this master's first. The
// gateway learns of changes like any client.
std::vector<net::HostPort> ListClientAddresses(const Config& config) {
  std::string own = config.security.rpc_bind_host;
  if (own.empty() || own == "0.0.0.0") own = "127.0.0.1";
  if (own == "::") own = "::1";
  std::vector<net::HostPort> out = {{own, config.rpc_port}};
  if (config.backend == Backend::kOts) {
    out.insert(out.end(), config.web.rpc_addresses.begin(), config.web.rpc_addresses.end());
    return out;
  }
  for (const MasterInfo& master : ListMasters(config, {})) {
    if (master.node != config.self) out.push_back(master.client);
  }
  return out;
}

std::shared_ptr<const webhdfs::Gateway> MakeGateway(
    const Config& config, std::shared_ptr<webhdfs::Redirector> redirector) {
  webhdfs::Gateway::Options options{
      .filter = {.hosts = config.web.hosts, .names = config.web.names},
      .redirector = std::move(redirector)};
  if (const auto& kerberos = config.security.kerberos; kerberos.has_value()) {
    // Every client authenticates, so its address need not be known.
    if (config.web.hosts == net::HostList{}) options.filter.hosts.everybody = true;
    const auto start = [&](const std::string& server) {
      return security::StartKerberos({server, kerberos->protections, kerberos->keytab});
    };
    // The address of loopback does not tell the name of this machine.
    options.auth.kerberos = [own_host = ListClientAddresses(config)[0].host,
                             own = start(kerberos->keytab.principal),
                             other = start(kerberos->masters)](const std::string& host) {
      return (host == own_host ? own : other)(host);
    };
    options.auth.required = true;
    options.auth.find_user = kerberos->service.find_user;
  }
  for (const NamespaceConfig& ns : config.namespaces) {
    std::vector<net::HostPort> masters = ListClientAddresses(config);
    if (!options.namespaces.empty()) {
      for (net::HostPort& master : masters) master.port = ns.rpc_port;
    }
    options.namespaces.push_back({ns.name, std::move(masters)});
  }
  return std::make_shared<webhdfs::Gateway>(options);
}

net::HttpResponse MakeBrowserPage(const Config& config) {
  std::string choices;
  for (const NamespaceConfig& ns : config.namespaces) {
    choices += Concat("<option>", net::EscapeHtml(ns.name), "</option>");
  }
  const std::string main =
      absl::StrReplaceAll(ToAbsl(net::FindAsset("browse.html").value()), {{"NAMESPACES", choices}});
  return {
      .type = net::kHtmlText,
      .body = net::FramePage({.title = "Files", .script = "browse.js", .has_files = true}, main)};
}

}  // namespace

net::StatusServer::Options MakeWebOptions(const Config& config,
                                          std::shared_ptr<webhdfs::Redirector> redirector) {
  // A proxy on this machine can look like a local user. So fsck lists healthy files only where
  // users authenticate, or where the operator has accepted that risk for WebHDFS.
  const bool fsck_lists_files = config.web.webhdfs || config.security.kerberos.has_value();
  const auto route =
      [rpc_port = config.rpc_port, gateway = MakeGateway(config, std::move(redirector)),
       browser = MakeBrowserPage(config), webhdfs = config.web.webhdfs, fsck_lists_files](
          const net::HttpRequest& request, const net::StatusSnapshot* snapshot) -> net::HttpRoute {
    if (webhdfs::IsWebHdfs(request.path())) {
      if (webhdfs) return gateway->Route(request);
      return webhdfs::RefuseWebHdfs(
          "WebHDFS is off. An operator can set dfs.webhdfs.enabled=true.");
    }
    if (request.path() == webhdfs::kFsckPath) return gateway->RouteFsck(request, fsck_lists_files);
    if (request.method != "GET" && request.method != "HEAD") return {};
    if (request.path() == "/browse") return browser;
    if (auto page = AnswerLikeNameNode(request, snapshot, rpc_port)) return *std::move(page);
    return {};
  };
  net::StatusServer::Options options = webhdfs::MakePortLimits(
      std::min(config.web.max_requests, config.memory_bytes / daemon::kMemoryPerWebRequest));
  options.route = route;
  options.configuration = config.shown;
  options.auth = config.security.http;
  // A client of WebHDFS may have a token.
  if (config.security.kerberos.has_value())
    options.auth.checks_itself = Concat(webhdfs::kPrefix, "/");
  return options;
}

::jfs::jindo::WebHdfsProto DescribeWebHdfs(const Config& config) {
  const bool kerberos = config.security.kerberos.has_value();
  ::jfs::jindo::WebHdfsProto out;
  out.set_hosts(kerberos && config.web.hosts_text.empty() ? "*" : config.web.hosts_text);
  out.set_routerhosts(config.web.router_hosts_text);
  out.add_masters(config.own_peer.host);
  for (const std::string& host : config.security.masters->hosts()) out.add_masters(host);
  for (const NamespaceConfig& ns : config.namespaces) {
    auto* const added = out.add_namespaces();
    added->set_name(ns.name);
    if (out.namespaces_size() > 1) added->set_port(ns.rpc_port);
  }
  out.set_https(!config.security.http.certificate.empty());
  out.set_authentication(config.security.http.requires_auth && !kerberos);
  return out;
}

std::vector<webhdfs::Redirector::DataServer> ListWebServers(
    const blocks::DataServerRegistry& servers) {
  std::vector<webhdfs::Redirector::DataServer> out;
  for (const blocks::DataServerInfo& server : servers.live()) {
    if (!server.in_service() || !server.webhdfs) continue;
    out.push_back(
        {server.address, server.host_name, server.http_port, server.https, server.healthy()});
  }
  return out;
}

}  // namespace jfs::master
