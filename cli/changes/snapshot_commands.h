#ifndef CLI_CHANGES_SNAPSHOT_COMMANDS_H_
#define CLI_CHANGES_SNAPSHOT_COMMANDS_H_

#include <string>

#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

// The commands of `nameraft snapshot` that are more than one call.
namespace jfs::cli {

// Also creates or removes the trash in `root`, if the masters ask for one.
Result<void> AllowSnapshots(client::FileSystem* fs, const std::string& root, bool allow);

Result<void> PrintSnapshottable(client::FileSystem* fs, bool json);
// Prints the oldest first.
Result<void> PrintSnapshots(client::FileSystem* fs, const std::string& root, bool json);
// An empty name is the live tree.
Result<void> PrintSnapshotDiff(client::FileSystem* fs, const std::string& path,
                               const std::string& from, const std::string& to, bool json);

}  // namespace jfs::cli

#endif  // CLI_CHANGES_SNAPSHOT_COMMANDS_H_
