#ifndef CLI_FS_LISTING_H_
#define CLI_FS_LISTING_H_

#include "cli/fs/command.h"

// -ls, -find, -stat, -test: commands that show what exists.
namespace jfs::cli {

extern const CommandFactory kListCommand;
extern const CommandFactory kFindCommand;
extern const CommandFactory kStatCommand;
extern const CommandFactory kTestCommand;

}  // namespace jfs::cli

#endif  // CLI_FS_LISTING_H_
