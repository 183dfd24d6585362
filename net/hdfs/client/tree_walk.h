#ifndef NET_HDFS_CLIENT_TREE_WALK_H_
#define NET_HDFS_CLIENT_TREE_WALK_H_

#include <functional>
#include <string>

#include "net/hdfs/client/file_system.h"

// For commands that do something with each block below a path.
namespace jfs::client {

struct TreeVisitor {
  // Gets a directory before its entries. Returns false to end the walk.
  std::function<bool(const std::string& path, const FileStatus& status)> visit;
  // The directory could not be listed. The walk goes on beside it.
  std::function<void(const std::string& path, const std::string& why)> fail;
  bool with_locations = false;  // of the files below the top, without tokens to read them
};

// Visits `path`, which has `status`, and all below it in the order of names. Returns false if the
// visitor has ended the walk.
bool WalkTree(FileSystem* fs, const std::string& path, const FileStatus& status,
              const TreeVisitor& visitor);

inline bool IsBeingWritten(const LocatedBlocks& file, const LocatedBlock& block) {
  return !file.islastblockcomplete() && file.lastblock().b().blockid() == block.b().blockid();
}

}  // namespace jfs::client

#endif  // NET_HDFS_CLIENT_TREE_WALK_H_
