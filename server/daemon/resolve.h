#ifndef SERVER_DAEMON_RESOLVE_H_
#define SERVER_DAEMON_RESOLVE_H_

#include "absl/status/statusor.h"

#include "server/daemon/key_table.h"
#include "server/daemon/settings.h"

// From what an operator has written to the settings that a server reads
// (docs/start/configuration.md).
namespace jfs::daemon {

// Names the configuration file, unless --conf does.
inline constexpr char kConfVariable[] = "NAMERAFT_CONF";

// Returns the keys that variables such as NAMERAFT_STORE_URI set. `environment` is like environ(7).
// Unknown variables with that prefix are no error, because Kubernetes sets some for each service.
// They go to `unknown`, which may be null.
Settings ReadEnvironment(const char* const* environment, const KeyTable& keys,
                         Settings* unknown = nullptr);

// Returns `file` with `overrides`, in which the keys of the cluster are replaced by those of the
// server. A server's own key takes precedence. InvalidArgument for a malformed list of masters.
absl::StatusOr<Settings> Resolve(Settings file, Settings overrides, const KeyTable& keys);

// Creates the server's directory in `dir`, if that key has named it. `dir` itself is never created,
// since it may be on a disk that is not mounted.
absl::Status CreateOwnDirectory(const Settings& resolved);

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_RESOLVE_H_
