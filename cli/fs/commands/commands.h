#ifndef CLI_FS_COMMANDS_COMMANDS_H_
#define CLI_FS_COMMANDS_COMMANDS_H_

#include "cli/fs/commands/command.h"

// The commands of `jindo fs`, by source file. fs_shell.cc gives them their names.
namespace jfs::cli {

// attributes.cc
extern const CommandFactory kGetAttributesCommand;
extern const CommandFactory kSetAttributeCommand;

// changing.cc
extern const CommandFactory kMoveCommand;
extern const CommandFactory kConcatCommand;
extern const CommandFactory kTruncateCommand;
extern const CommandFactory kSetReplicationCommand;

// copying.cc
extern const CommandFactory kPutCommand;
extern const CommandFactory kGetCommand;
extern const CommandFactory kCopyCommand;
extern const CommandFactory kMoveFromLocalCommand;
extern const CommandFactory kMoveToLocalCommand;

// counting.cc
extern const CommandFactory kCountCommand;
extern const CommandFactory kDiskUsageCommand;
extern const CommandFactory kDiskFreeCommand;

// creating.cc
extern const CommandFactory kMakeDirectoryCommand;
extern const CommandFactory kTouchCommand;
extern const CommandFactory kTouchEmptyCommand;

// deleting.cc
extern const CommandFactory kRemoveCommand;
extern const CommandFactory kRemoveDirectoryCommand;
extern const CommandFactory kExpungeCommand;

// displaying.cc
extern const CommandFactory kCatCommand;
extern const CommandFactory kTextCommand;
extern const CommandFactory kHeadCommand;
extern const CommandFactory kTailCommand;
extern const CommandFactory kChecksumCommand;

// listing.cc
extern const CommandFactory kListCommand;
extern const CommandFactory kFindCommand;
extern const CommandFactory kStatCommand;
extern const CommandFactory kTestCommand;

// merging.cc
extern const CommandFactory kAppendToFileCommand;
extern const CommandFactory kGetMergeCommand;

// permissions.cc
extern const CommandFactory kChangeModeCommand;
extern const CommandFactory kChangeOwnerCommand;
extern const CommandFactory kChangeGroupCommand;
extern const CommandFactory kGetAclCommand;
extern const CommandFactory kSetAclCommand;

// snapshots.cc
extern const CommandFactory kCreateSnapshotCommand;
extern const CommandFactory kDeleteSnapshotCommand;
extern const CommandFactory kRenameSnapshotCommand;

}  // namespace jfs::cli

#endif  // CLI_FS_COMMANDS_COMMANDS_H_
