#ifndef CLI_FS_SNAPSHOTS_H_
#define CLI_FS_SNAPSHOTS_H_

#include "cli/fs/command.h"

// -createSnapshot, -deleteSnapshot, -renameSnapshot. The server says whether it supports them.
namespace jfs::cli {

extern const CommandFactory kCreateSnapshotCommand;
extern const CommandFactory kDeleteSnapshotCommand;
extern const CommandFactory kRenameSnapshotCommand;

}  // namespace jfs::cli

#endif  // CLI_FS_SNAPSHOTS_H_
