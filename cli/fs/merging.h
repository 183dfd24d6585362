#ifndef CLI_FS_MERGING_H_
#define CLI_FS_MERGING_H_

#include "cli/fs/command.h"

// Commands that make one file out of several: -appendToFile and -getmerge.
namespace jfs::cli {

extern const CommandFactory kAppendToFileCommand;
extern const CommandFactory kGetMergeCommand;

}  // namespace jfs::cli

#endif  // CLI_FS_MERGING_H_
