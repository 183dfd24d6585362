#include "server/master/config/security_warnings.h"

#include <string_view>
#include <utility>

#include "core/base/concat.h"
#include "net/host_list.h"

namespace jfs::master {
namespace {

void DescribeClientPort(const Config& config, std::vector<std::string>* out) {
  if (const auto& kerberos = config.security.kerberos; kerberos.has_value()) {
    if (kerberos->protections != security::kPrivacy) {
      out->emplace_back(
          "Calls of clients may travel without encryption. To end that, set "
          "hadoop.rpc.protection=privacy.");
    }
    if (!kerberos->encrypts_data) {
      out->emplace_back(
          "Blocks may travel without encryption. To end that, set dfs.encrypt.data.transfer=true.");
    }
    return;
  }
  const HostPolicy::Options& callers = config.security.callers;
  const std::string any_client = Concat("Any client that reaches port ", config.rpc_port);
  if (callers.superuser_hosts.everybody) {
    out->push_back(Concat(any_client,
                          " can act as any user, and as a superuser. To end the latter, "
                          "take * out of namespace.superuser.hosts."));
    return;
  }
  out->push_back(Concat(any_client,
                        " can act as any ordinary user, because names are not checked. "
                        "Keep the port inside a network that you trust, or use Kerberos."));
  if (!callers.refuse_elsewhere) {
    out->push_back(Concat(any_client,
                          " can act as the owner of what superusers own, such as /. "
                          "To end that, set namespace.superuser.elsewhere=refused."));
  }
  if (callers.data_server_hosts.everybody) {
    out->push_back(Concat(any_client,
                          " can act as a data server. To end that, list the data servers "
                          "in namespace.data-server.hosts."));
  }
}

void DescribePeerPort(const Config& config, std::vector<std::string>* out) {
  const SecurityConfig& security = config.security;
  if (security.peer_tls == net::TlsMode::kOnly) return;
  out->push_back(
      Concat("Any client that reaches port ", config.own_peer.port,
             security.peer_hosts.everybody ? "" : " from an address in namespace.peer.hosts",
             " can act as a master",
             security.peer_tls == net::TlsMode::kOff
                 ? ", and the masters talk without encryption. To end that, set "
                   "namespace.peer.secret-file."
                 : ". To end that, set namespace.peer.tls=only when all masters have a key."));
}

bool TravelsPlain(std::string_view endpoint) {
  constexpr std::string_view kPlain = "http://";
  if (!endpoint.starts_with(kPlain)) return false;
  endpoint.remove_prefix(kPlain.size());
  return !net::NamesLoopback(endpoint.starts_with('[')
                                 ? endpoint.substr(1, endpoint.find(']') - 1)
                                 : endpoint.substr(0, endpoint.find_first_of(":/")));
}

}  // namespace

std::vector<std::string> DescribeOpenPorts(const Config& config) {
  const SecurityConfig& security = config.security;
  std::vector<std::string> out;
  if (!net::NamesLoopback(security.rpc_bind_host)) DescribeClientPort(config, &out);
  if ((config.masters.size() > 1 || config.joins) && !net::NamesLoopback(security.peer_bind_host)) {
    DescribePeerPort(config, &out);
  }
  if (!net::NamesLoopback(security.http_bind_host)) {
    if (!security.http.requires_auth) {
      out.push_back(Concat("Any client that reaches port ", config.http_port,
                           " can read the status and the metrics. To end that, set "
                           "namespace.http.bind-host=127.0.0.1."));
    }
    if (config.web.webhdfs && security.kerberos.has_value() && security.http.certificate.empty()) {
      out.emplace_back(
          "Tokens and files of WebHDFS travel without encryption. To end that, set "
          "namespace.http.certificate-file.");
    }
    const net::HostList& hosts = config.web.hosts;
    if (config.web.webhdfs && !security.kerberos.has_value() &&
        (hosts.everybody || !hosts.networks.empty() || !hosts.names.empty() || hosts.masters)) {
      out.push_back(Concat("Any client that reaches port ", config.http_port,
                           hosts.everybody ? "" : " from an address in namespace.webhdfs.hosts",
                           " can read and change files as any ordinary user. To end that, remove "
                           "namespace.webhdfs.hosts."));
    }
  }
  if (config.mirror.bucket.has_value() && TravelsPlain(config.mirror.bucket->endpoint)) {
    out.emplace_back(
        "Names and owners travel to the mirror without encryption, because "
        "namespace.mirror.endpoint begins with http://.");
  }
  if (TravelsPlain(config.mirror.endpoint)) {
    out.emplace_back(
        "Names and owners travel to Tablestore without encryption, because namespace.ots.endpoint "
        "begins with http://.");
  }
  return out;
}

std::vector<std::string> ListSecurityWarnings(const Config& config,
                                              const net::PeerTransport* peers) {
  std::vector<std::string> out = DescribeOpenPorts(config);
  out.insert(out.end(), config.security.exposure.begin(), config.security.exposure.end());
  if (peers == nullptr) return out;
  for (std::string& doubt : peers->DescribeDoubts()) out.push_back(std::move(doubt));
  return out;
}

}  // namespace jfs::master
