#ifndef CLI_FS_CHANGING_H_
#define CLI_FS_CHANGING_H_

#include "cli/fs/command.h"

// -mv, -concat, -truncate, -setrep: commands that change existing files and directories.
namespace jfs::cli {

extern const CommandFactory kMoveCommand;
extern const CommandFactory kConcatCommand;
extern const CommandFactory kTruncateCommand;
extern const CommandFactory kSetReplicationCommand;

}  // namespace jfs::cli

#endif  // CLI_FS_CHANGING_H_
