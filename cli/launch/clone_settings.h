#ifndef CLI_LAUNCH_CLONE_SETTINGS_H_
#define CLI_LAUNCH_CLONE_SETTINGS_H_

#include <string>

#include "absl/status/statusor.h"

#include "net/socket.h"
#include "server/daemon/settings.h"

namespace jfs::cli {

// A clone uses so many consecutive ports, and one more for each further namespace.
inline constexpr int kClonePorts = 5;

// Returns the configuration file for the master and the data server of a clone. Of `original`, the
// resolved settings of both servers, it has only the stores and the access policy: no address and
// no directory. `at` may be empty.
absl::StatusOr<std::string> MakeCloneFile(const daemon::Settings& original,
                                          const std::string& directory,
                                          const net::HostPort& address, const std::string& at);

}  // namespace jfs::cli

#endif  // CLI_LAUNCH_CLONE_SETTINGS_H_
