#ifndef CLI_FS_COPYING_H_
#define CLI_FS_COPYING_H_

#include "cli/fs/command.h"

// Commands that copy files and trees: -put, -get, -cp, and those that mean nearly the same.
namespace jfs::cli {

extern const CommandFactory kPutCommand;
extern const CommandFactory kGetCommand;
extern const CommandFactory kCopyCommand;
extern const CommandFactory kMoveFromLocalCommand;
extern const CommandFactory kMoveToLocalCommand;

}  // namespace jfs::cli

#endif  // CLI_FS_COPYING_H_
