#ifndef CLI_FS_DISPLAYING_H_
#define CLI_FS_DISPLAYING_H_

#include "cli/fs/command.h"

// Commands that print what is in files: -cat, -text, -head, -tail, and -checksum.
namespace jfs::cli {

extern const CommandFactory kCatCommand;
extern const CommandFactory kTextCommand;
extern const CommandFactory kHeadCommand;
extern const CommandFactory kTailCommand;
extern const CommandFactory kChecksumCommand;

}  // namespace jfs::cli

#endif  // CLI_FS_DISPLAYING_H_
