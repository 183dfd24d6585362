#ifndef CLI_FS_SNAPSHOTS_H_
#define CLI_FS_SNAPSHOTS_H_

#include <memory>
#include <string>

#include "cli/fs/command.h"

// -createSnapshot, -deleteSnapshot, -renameSnapshot. The server says whether it supports them.
namespace jfs::cli {

std::unique_ptr<Command> MakeCreateSnapshot(std::string name, Session* session);
std::unique_ptr<Command> MakeDeleteSnapshot(std::string name, Session* session);
std::unique_ptr<Command> MakeRenameSnapshot(std::string name, Session* session);

}  // namespace jfs::cli

#endif  // CLI_FS_SNAPSHOTS_H_
