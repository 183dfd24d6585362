#ifndef CLI_FS_CREATING_H_
#define CLI_FS_CREATING_H_

#include <memory>
#include <string>

#include "cli/fs/command.h"

// -mkdir, -touch, -touchz: commands that create files and directories.
namespace jfs::cli {

std::unique_ptr<Command> MakeMakeDirectory(std::string name, Session* session);
std::unique_ptr<Command> MakeTouch(std::string name, Session* session);
std::unique_ptr<Command> MakeTouchEmpty(std::string name, Session* session);

}  // namespace jfs::cli

#endif  // CLI_FS_CREATING_H_
