#ifndef CLI_FS_CREATING_H_
#define CLI_FS_CREATING_H_

#include "cli/fs/command.h"

// -mkdir, -touch, -touchz: commands that create files and directories.
namespace jfs::cli {

extern const CommandFactory kMakeDirectoryCommand;
extern const CommandFactory kTouchCommand;
extern const CommandFactory kTouchEmptyCommand;

}  // namespace jfs::cli

#endif  // CLI_FS_CREATING_H_
