#ifndef CLI_FS_COUNTING_H_
#define CLI_FS_COUNTING_H_

#include <memory>
#include <string>

#include "cli/fs/command.h"

// -count, -du, -df: commands that show sizes and counts.
namespace jfs::cli {

std::unique_ptr<Command> MakeCount(std::string name, Session* session);
std::unique_ptr<Command> MakeDiskUsage(std::string name, Session* session);
std::unique_ptr<Command> MakeDiskFree(std::string name, Session* session);

}  // namespace jfs::cli

#endif  // CLI_FS_COUNTING_H_
