#ifndef CLI_FS_FS_SHELL_H_
#define CLI_FS_FS_SHELL_H_

#include <string>

#include "cli/fs/files/session.h"
#include "cli/fs/text/command_arguments.h"

namespace jfs::cli {

// Runs `hadoop fs` from the command on: -COMMAND ARGUMENT... Returns 0 for success, 1 if something
// failed and was reported, -1 for a wrong command line. The help about all commands ends with
// `own_usage`, which explains our own switches and commands.
int RunFsShell(Session* session, const std::string& own_usage, const Arguments& words);

}  // namespace jfs::cli

#endif  // CLI_FS_FS_SHELL_H_
