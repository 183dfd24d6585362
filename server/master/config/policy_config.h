#ifndef SERVER_MASTER_CONFIG_POLICY_CONFIG_H_
#define SERVER_MASTER_CONFIG_POLICY_CONFIG_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "server/daemon/config_reader.h"
#include "server/master/auth/access_policy.h"

namespace jfs::master {

// Reads the keys hadoop.proxyuser.*, hadoop.security.authorization and security.*.
// docs/operating/kerberos.md explains them. `masters` is as for ReadSecurityConfig.
absl::StatusOr<AccessPolicy::Options> ReadPolicyConfig(
    const daemon::ConfigReader& reader, const std::shared_ptr<const net::MasterHosts>& masters);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_POLICY_CONFIG_H_
