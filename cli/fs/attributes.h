#ifndef CLI_FS_ATTRIBUTES_H_
#define CLI_FS_ATTRIBUTES_H_

#include <memory>
#include <string>

#include "cli/fs/command.h"

// -getfattr, -setfattr: extended attributes.
namespace jfs::cli {

std::unique_ptr<Command> MakeGetAttributes(std::string name, Session* session);
std::unique_ptr<Command> MakeSetAttribute(std::string name, Session* session);

}  // namespace jfs::cli

#endif  // CLI_FS_ATTRIBUTES_H_
