#ifndef CLI_RECOVERY_RECOVER_COMMAND_H_
#define CLI_RECOVERY_RECOVER_COMMAND_H_

#include <string>
#include <vector>

#include "cli/common/service.h"
#include "cli/recovery/rehearse_command.h"

// Commands for a stopped master (docs/operating/recover.md). They return the exit code.
namespace jfs::cli {

struct RecoverOptions : RehearseOptions {
  std::string from;  // mirror, disk, or the directory of a backup; empty: list the sources
  bool dry_run = false;
  std::vector<std::string> overrides;  // KEY=VALUE
};

// Prepares the disk of this master, so that a new cluster begins with the source.
int Recover(const ServiceFlags& flags, const RecoverOptions& options);

// Sets the content of this master's directory aside. Asks for confirmation, except with `force`.
int ResetMaster(const ServiceFlags& flags, const std::vector<std::string>& overrides, bool force);

}  // namespace jfs::cli

#endif  // CLI_RECOVERY_RECOVER_COMMAND_H_
