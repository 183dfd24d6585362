#ifndef CLI_RECOVERY_REHEARSE_COMMAND_H_
#define CLI_RECOVERY_REHEARSE_COMMAND_H_

#include <cstdint>
#include <string>

#include "cli/common/service.h"
#include "server/daemon/settings.h"

namespace jfs::cli {

struct RehearseOptions {
  std::string at;              // a position or a time; empty: the latest
  uint64_t sample = 100;       // objects of file data to check
  std::string work_directory;  // for the scratch state; empty: a temporary directory
  std::string metrics_file;    // is replaced after a success; empty: none
};

// Loads a mirror in a bucket or a directory as a recovery would, but only reads it. Needs no
// master. Returns the exit code. Without `settings`, they come from the file of the flags.
int Rehearse(const ServiceFlags& flags, const RehearseOptions& options);
int Rehearse(const ServiceFlags& flags, const daemon::Settings& settings,
             const RehearseOptions& options);

}  // namespace jfs::cli

#endif  // CLI_RECOVERY_REHEARSE_COMMAND_H_
