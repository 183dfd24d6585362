#ifndef CLI_FS_COPYING_H_
#define CLI_FS_COPYING_H_

#include <memory>
#include <string>

#include "cli/fs/command.h"

// Commands that copy files and trees: -put, -get, -cp, and those that mean nearly the same.
namespace jfs::cli {

std::unique_ptr<Command> MakePut(std::string name, Session* session);
std::unique_ptr<Command> MakeGet(std::string name, Session* session);
std::unique_ptr<Command> MakeCopy(std::string name, Session* session);
std::unique_ptr<Command> MakeMoveFromLocal(std::string name, Session* session);
std::unique_ptr<Command> MakeMoveToLocal(std::string name, Session* session);

}  // namespace jfs::cli

#endif  // CLI_FS_COPYING_H_
