#ifndef NET_HDFS_CLIENT_TRASH_ROOTS_H_
#define NET_HDFS_CLIENT_TRASH_ROOTS_H_

#include <string>
#include <vector>

#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

namespace jfs::client {

// Besides the trash in each home directory there are *shared* ones, DIRECTORY/.Trash/USER, in
// encryption zones, and in snapshottable directories if the server asks for that. Hadoop's client
// chooses alike.

// Returns the root of the shared trash that takes `path`, or "" for the one in the home directory.
Result<std::string> FindSharedTrash(FileSystem* fs, const ServerDefaults& defaults,
                                    const std::string& path, const std::string& user);

// Returns the roots that the user may have in shared trashes. They need not exist.
Result<std::vector<std::string>> ListSharedTrashes(FileSystem* fs, const std::string& user);

// Disallows snapshots, and removes DIRECTORY/.Trash unless a zone needs it. Fails if it is in use.
Result<void> DisallowSnapshotsWithTrash(FileSystem* fs, const std::string& directory);

// Creates DIRECTORY/.Trash for all users. Fails if it exists and they cannot use it.
Result<void> ProvisionTrash(FileSystem* fs, const std::string& directory);

}  // namespace jfs::client

#endif  // NET_HDFS_CLIENT_TRASH_ROOTS_H_
