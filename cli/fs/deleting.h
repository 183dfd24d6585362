#ifndef CLI_FS_DELETING_H_
#define CLI_FS_DELETING_H_

#include "cli/fs/command.h"

// -rm, -rmdir, -expunge.
namespace jfs::cli {

extern const CommandFactory kRemoveCommand;
extern const CommandFactory kRemoveDirectoryCommand;
extern const CommandFactory kExpungeCommand;

}  // namespace jfs::cli

#endif  // CLI_FS_DELETING_H_
