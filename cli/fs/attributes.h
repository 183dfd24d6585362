#ifndef CLI_FS_ATTRIBUTES_H_
#define CLI_FS_ATTRIBUTES_H_

#include "cli/fs/command.h"

// -getfattr, -setfattr: extended attributes.
namespace jfs::cli {

extern const CommandFactory kGetAttributesCommand;
extern const CommandFactory kSetAttributeCommand;

}  // namespace jfs::cli

#endif  // CLI_FS_ATTRIBUTES_H_
