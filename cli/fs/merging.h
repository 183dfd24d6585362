#ifndef CLI_FS_MERGING_H_
#define CLI_FS_MERGING_H_

#include <memory>
#include <string>

#include "cli/fs/command.h"

// Commands that make one file out of several: -appendToFile and -getmerge.
namespace jfs::cli {

std::unique_ptr<Command> MakeAppendToFile(std::string name, Session* session);
std::unique_ptr<Command> MakeGetMerge(std::string name, Session* session);

}  // namespace jfs::cli

#endif  // CLI_FS_MERGING_H_
