#ifndef CLI_FS_FS_COMMAND_H_
#define CLI_FS_FS_COMMAND_H_

#include <string>
#include <vector>

#include "cli/common/service.h"

namespace jfs::cli {

// Runs `jindo fs` with a command of Hadoop's shell: [OPTION...] -COMMAND ARGUMENT... The options
// choose the masters and the user. They must come first, because all words after the command belong
// to it. The help about all commands ends with `more_usage`. Returns the exit code of the process.
int RunFs(ServiceFlags flags, const std::string& more_usage, std::vector<std::string> words);

}  // namespace jfs::cli

#endif  // CLI_FS_FS_COMMAND_H_
