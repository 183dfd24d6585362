#ifndef CLI_COMMON_SERVER_SETTINGS_H_
#define CLI_COMMON_SERVER_SETTINGS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "cli/common/service.h"
#include "server/daemon/key_table.h"
#include "server/daemon/settings.h"

namespace jfs::cli {

// Reads the configuration as a server with these `keys` would: from the file, the environment, and
// `overrides` of the form KEY=VALUE. For commands that act in the place of a server. Unlike a
// server, it refuses a variable that contradicts the file.
absl::StatusOr<daemon::Settings> LoadServerSettings(const ServiceFlags& flags,
                                                    const daemon::KeyTable& keys,
                                                    const std::vector<std::string>& overrides);

}  // namespace jfs::cli

#endif  // CLI_COMMON_SERVER_SETTINGS_H_
