#ifndef SERVER_MASTER_CONFIG_SECURITY_CONFIG_H_
#define SERVER_MASTER_CONFIG_SECURITY_CONFIG_H_

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "net/host_list.h"
#include "net/http/auth.h"
#include "net/master_hosts.h"
#include "net/peer/peer_tls.h"
#include "net/peer/peer_transport.h"
#include "server/daemon/config_reader.h"
#include "server/master/auth/access_policy.h"
#include "server/master/auth/host_policy.h"
#include "server/master/config/kerberos_config.h"

namespace jfs::master {

// Where a master listens, and whom it lets in. docs/operating/security.md explains the keys.
struct SecurityConfig {
  // namespace.bind-host, unless the port has a key of its own. Empty: every address.
  std::string rpc_bind_host, peer_bind_host, http_bind_host;

  std::optional<KerberosConfig> kerberos;
  AccessPolicy::Options policy;
  HostPolicy::Options callers;
  std::shared_ptr<net::MasterHosts> masters;  // what that word stands for in lists of hosts
  net::HostList peer_hosts;
  net::TlsMode peer_tls = net::TlsMode::kOff;
  net::TlsFiles peer_tls_files;

  // ReadSecurityConfig leaves these empty.
  net::HttpAuth http;
  std::vector<std::string> exposure;  // what DescribeExposure says about this process
};

// `masters` has the hosts that the word "masters" in a list stands for. `has_peers` says whether
// the backend allows them. Reads no file.
absl::StatusOr<SecurityConfig> ReadSecurityConfig(const daemon::ConfigReader& reader,
                                                  const std::shared_ptr<net::MasterHosts>& masters,
                                                  bool has_peers);

// Returns the masters' own user, who is a superuser and owns a new namespace. With Kerberos, that
// is the user of their principal.
std::string FindOwnUser(const SecurityConfig& config);

// Checks the files with keys, certificates and passwords. Some are first used much later, for
// example when this master leads.
absl::Status CheckCredentialFiles(const daemon::ConfigReader& reader, const SecurityConfig& config);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_SECURITY_CONFIG_H_
