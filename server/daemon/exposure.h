#ifndef SERVER_DAEMON_EXPOSURE_H_
#define SERVER_DAEMON_EXPOSURE_H_

#include <string>
#include <vector>

#include "absl/status/status.h"

#include "server/daemon/settings.h"

// Protects a process and its secrets against the other users of its machine.
namespace jfs::daemon {

// Returns sentences about what is exposed: a secret was given as a flag, every user can read the
// file that has one, or the process `serves` as root. They name keys, and never values.
std::vector<std::string> DescribeExposure(const Settings& settings, bool serves);

// Returns a `key=value` line for each key with a value or a default. Credentials are masked.
std::string ShowSettings(const Settings& settings, const KeyTable& keys);

// Overwrites the values of secret flags, so that the list of processes no longer shows them.
void HideSecretFlags(int argc, char* const* argv);

// Forbids core files of this process, and debuggers that are not root's. Does nothing if the
// environment has JFS_CORE_FILES=1.
void ForbidCoreFiles();

// Checks a configuration file that nobody has named, but that is in the working directory. Fails if
// it belongs neither to this user nor to root. A missing file passes.
absl::Status CheckOwnerOfFoundFile(const std::string& path);

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_EXPOSURE_H_
