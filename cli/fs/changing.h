#ifndef CLI_FS_CHANGING_H_
#define CLI_FS_CHANGING_H_

#include <memory>
#include <string>

#include "cli/fs/command.h"

// -mv, -concat, -truncate, -setrep: commands that change existing files and directories.
namespace jfs::cli {

std::unique_ptr<Command> MakeMove(std::string name, Session* session);
std::unique_ptr<Command> MakeConcat(std::string name, Session* session);
std::unique_ptr<Command> MakeTruncate(std::string name, Session* session);
std::unique_ptr<Command> MakeSetReplication(std::string name, Session* session);

}  // namespace jfs::cli

#endif  // CLI_FS_CHANGING_H_
