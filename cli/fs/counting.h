#ifndef CLI_FS_COUNTING_H_
#define CLI_FS_COUNTING_H_

#include "cli/fs/command.h"

// -count, -du, -df: commands that show sizes and counts.
namespace jfs::cli {

extern const CommandFactory kCountCommand;
extern const CommandFactory kDiskUsageCommand;
extern const CommandFactory kDiskFreeCommand;

}  // namespace jfs::cli

#endif  // CLI_FS_COUNTING_H_
