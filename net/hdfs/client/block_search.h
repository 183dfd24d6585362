#ifndef NET_HDFS_CLIENT_BLOCK_SEARCH_H_
#define NET_HDFS_CLIENT_BLOCK_SEARCH_H_

#include <string>

#include "net/hdfs/client/file_system.h"
#include "net/hdfs/client/fsck.h"

namespace jfs::client {

// For `hdfs fsck -blockId`: prints the file and the locations of each block in `names`, which are
// separated by blanks, and has the block checked. The masters have no index of blocks, so this
// walks the tree below `path` until it has found all. Of `options`, it uses `print` and `progress`.
void SearchBlocks(FileSystem* fs, const std::string& path, const std::string& names,
                  const FsckOptions& options);

}  // namespace jfs::client

#endif  // NET_HDFS_CLIENT_BLOCK_SEARCH_H_
