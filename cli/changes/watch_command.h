#ifndef CLI_CHANGES_WATCH_COMMAND_H_
#define CLI_CHANGES_WATCH_COMMAND_H_

#include <cstdint>
#include <optional>
#include <string>

#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

namespace jfs::cli {

// Prints the inotify events that concern `path` as JSON lines (docs/operating/snapshots.md), until
// a signal ends the process or something fails. It begins after the transaction `from`, or now.
Result<void> Watch(client::FileSystem* fs, const std::string& path, std::optional<int64_t> from);

}  // namespace jfs::cli

#endif  // CLI_CHANGES_WATCH_COMMAND_H_
