#ifndef SERVER_MASTER_CONFIG_KERBEROS_CONFIG_H_
#define SERVER_MASTER_CONFIG_KERBEROS_CONFIG_H_

#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "net/hdfs/rpc/auth_context.h"
#include "net/security/kerberos.h"
#include "net/security/principal_rules.h"
#include "server/daemon/config_reader.h"

namespace jfs::master {

// How a master checks the names of its clients. docs/operating/kerberos.md explains the keys.
struct KerberosConfig {
  security::Keytab keytab;
  security::Protections protections = 0;
  security::PrincipalRules rules;
  std::string masters = {};  // the principal of all masters, which may have the part _HOST
  uint64_t token_renew_millis = 0, token_max_millis = 0;
  Duration block_token_lifetime = 0;
  bool encrypts_data = false;

  // PrepareKerberos sets these.
  std::string user = {};          // what the rules make of the master's own principal
  rpc::AuthService service = {};  // without find_password
};

// Returns nothing for `simple`. Reads no file.
absl::StatusOr<std::optional<KerberosConfig>> ReadKerberosConfig(
    const daemon::ConfigReader& reader);

// Reads the keytab and krb5.conf. `host` is the name by which clients know this master.
absl::Status PrepareKerberos(const daemon::ConfigReader& reader, const std::string& host,
                             KerberosConfig* config);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_KERBEROS_CONFIG_H_
