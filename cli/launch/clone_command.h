#ifndef CLI_LAUNCH_CLONE_COMMAND_H_
#define CLI_LAUNCH_CLONE_COMMAND_H_

#include <cstdint>
#include <string>
#include <vector>

#include "cli/common/service.h"

namespace jfs::cli {

struct CloneOptions {
  std::string at;  // a position or a time; empty: the latest
  std::string host = "127.0.0.1";
  uint16_t port = 9101;
  std::string work_directory;          // empty: a temporary directory
  std::vector<std::string> overrides;  // KEY=VALUE
};

// Runs a master and a data server that serve the mirror read-only, until SIGINT, SIGTERM or SIGHUP.
// Returns the exit code.
int RunClone(const ServiceFlags& flags, const CloneOptions& options);

}  // namespace jfs::cli

#endif  // CLI_LAUNCH_CLONE_COMMAND_H_
