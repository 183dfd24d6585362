#ifndef CLI_FS_PERMISSIONS_H_
#define CLI_FS_PERMISSIONS_H_

#include <memory>
#include <string>

#include "cli/fs/command.h"

// -chmod, -chown, -chgrp, -getfacl, -setfacl: commands for owners and permissions.
namespace jfs::cli {

std::unique_ptr<Command> MakeChangeMode(std::string name, Session* session);
std::unique_ptr<Command> MakeChangeOwner(std::string name, Session* session);
std::unique_ptr<Command> MakeChangeGroup(std::string name, Session* session);
std::unique_ptr<Command> MakeGetAcl(std::string name, Session* session);
std::unique_ptr<Command> MakeSetAcl(std::string name, Session* session);

}  // namespace jfs::cli

#endif  // CLI_FS_PERMISSIONS_H_
