#ifndef CLI_FS_DELETING_H_
#define CLI_FS_DELETING_H_

#include <memory>
#include <string>

#include "cli/fs/command.h"

// -rm, -rmdir, -expunge.
namespace jfs::cli {

std::unique_ptr<Command> MakeRemove(std::string name, Session* session);
std::unique_ptr<Command> MakeRemoveDirectory(std::string name, Session* session);
std::unique_ptr<Command> MakeExpunge(std::string name, Session* session);

}  // namespace jfs::cli

#endif  // CLI_FS_DELETING_H_
