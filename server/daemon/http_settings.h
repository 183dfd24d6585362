#ifndef SERVER_DAEMON_HTTP_SETTINGS_H_
#define SERVER_DAEMON_HTTP_SETTINGS_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "net/http/auth.h"
#include "server/daemon/config_reader.h"
#include "server/daemon/key_table.h"

// The keys that guard the HTTP ports of masters and data servers. docs/operating/https.md explains
// them.
namespace jfs::daemon {

// A server allows one WebHDFS request at a time for so many bytes of its memory.
inline constexpr uint64_t kMemoryPerWebRequest = 8 << 20;

inline constexpr KeyInfo kHttpAuthentication = {
    "hadoop.http.authentication.type", "simple",
    "kerberos: HTTP clients must authenticate, which they can do with SPNEGO"};
inline constexpr KeyInfo kHttpPrincipal = {"dfs.web.authentication.kerberos.principal", "",
                                           "principal for SPNEGO, such as HTTP/_HOST@EXAMPLE.COM"};
inline constexpr KeyInfo kHttpKeytab = {"dfs.web.authentication.kerberos.keytab", "",
                                        "keytab of the SPNEGO principal"};

// Reads the keys, and the files that they name. `prefix` begins the program's own keys, as in
// "namespace.http.". `host` stands for _HOST.
absl::StatusOr<net::HttpAuth> LoadHttpAuth(const ConfigReader& reader, std::string_view prefix,
                                           const std::string& host);

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_HTTP_SETTINGS_H_
