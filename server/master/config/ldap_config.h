#ifndef SERVER_MASTER_CONFIG_LDAP_CONFIG_H_
#define SERVER_MASTER_CONFIG_LDAP_CONFIG_H_

#include <optional>

#include "absl/status/statusor.h"

#include "net/security/ldap_groups.h"
#include "server/daemon/config_reader.h"

namespace jfs::master {

// Reads hadoop.security.group.mapping and its keys. Returns nothing if groups come from the system.
absl::StatusOr<std::optional<security::LdapGroups::Options>> ReadLdapConfig(
    const daemon::ConfigReader& reader);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_LDAP_CONFIG_H_
