#ifndef CLI_ADMIN_DRAIN_COMMAND_H_
#define CLI_ADMIN_DRAIN_COMMAND_H_

#include <string>

#include "cli/common/service.h"

namespace jfs::cli {

// `nameraft drain`: waits until a data server is safe to stop, or with `cancel` back in service.
// Returns the exit code.
int DrainDataServer(const ServiceFlags& flags, const std::string& server, bool cancel);

}  // namespace jfs::cli

#endif  // CLI_ADMIN_DRAIN_COMMAND_H_
