#ifndef SERVER_DAEMON_KERBEROS_SETTINGS_H_
#define SERVER_DAEMON_KERBEROS_SETTINGS_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "net/security/kerberos.h"
#include "net/security/principal_rules.h"
#include "server/daemon/config_reader.h"
#include "server/daemon/key_table.h"

// The keys about Kerberos that masters, data servers and jindo share. docs/operating/kerberos.md
// explains them.
namespace jfs::daemon {

inline constexpr KeyInfo kAuthentication = {
    "hadoop.security.authentication",
    "simple",
    "simple: the masters trust the user name that a client sends; kerberos: clients authenticate",
    {},
    KeyClass::kReplicated};
inline constexpr KeyInfo kMastersPrincipal = {
    "dfs.namenode.kerberos.principal", "",
    "principal of the masters, such as hdfs/_HOST@EXAMPLE.COM"};
inline constexpr KeyInfo kRpcProtection = {
    "hadoop.rpc.protection",
    "authentication",
    "with Kerberos, the accepted protection of RPCs: one or more of authentication, integrity "
    "(signed) and privacy (encrypted)",
    {},
    KeyClass::kCompared};
inline constexpr KeyInfo kAuthToLocal = {"hadoop.security.auth_to_local",
                                         "DEFAULT",
                                         "rules that map principals to users, separated by spaces",
                                         {},
                                         KeyClass::kCompared};

inline constexpr KeyInfo kEncryptData = {
    "dfs.encrypt.data.transfer",
    "false",
    "with Kerberos, require encrypted block transfers; identical on masters and data servers",
    {},
    KeyClass::kCompared};

// Returns the error for a key that is set, but would guard nothing.
absl::Status RefuseWithoutKerberos(const ConfigReader& reader, std::string_view key);
absl::StatusOr<bool> ReadEncryptsData(const ConfigReader& reader, bool has_kerberos);

// Returns how to authenticate at the masters, without a keytab. Returns nothing for `simple`. Reads
// no file.
absl::StatusOr<std::optional<security::KerberosClient>> ReadKerberosClient(
    const ConfigReader& reader);

// Reads two keys that are both needed. The principal may have the part _HOST. Reads no file.
absl::StatusOr<security::Keytab> ReadKeytab(const ConfigReader& reader,
                                            std::string_view principal_key,
                                            std::string_view path_key);

// Fills `host` into the principal, and checks that the file has its key.
absl::Status PrepareKeytab(const ConfigReader& reader, std::string_view path_key,
                           const std::string& host, security::Keytab* keytab);

absl::StatusOr<security::PrincipalRules> ReadPrincipalRules(const ConfigReader& reader);

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_KERBEROS_SETTINGS_H_
