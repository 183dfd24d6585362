#ifndef CLI_FS_PERMISSIONS_H_
#define CLI_FS_PERMISSIONS_H_

#include "cli/fs/command.h"

// -chmod, -chown, -chgrp, -getfacl, -setfacl: commands for owners and permissions.
namespace jfs::cli {

extern const CommandFactory kChangeModeCommand;
extern const CommandFactory kChangeOwnerCommand;
extern const CommandFactory kChangeGroupCommand;
extern const CommandFactory kGetAclCommand;
extern const CommandFactory kSetAclCommand;

}  // namespace jfs::cli

#endif  // CLI_FS_PERMISSIONS_H_
