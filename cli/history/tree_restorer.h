#ifndef CLI_HISTORY_TREE_RESTORER_H_
#define CLI_HISTORY_TREE_RESTORER_H_

#include <cstdint>
#include <functional>
#include <string>

#include "core/kv/view.h"
#include "core/ns/api/request.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

namespace jfs::cli {

struct Restored {
  uint64_t directories = 0, files = 0, bytes = 0;
  uint64_t open_files = 0;  // were being written; what was not stored yet is missing
};

// A deleted file or directory, as ReadDeletedRows returns it.
struct DeletedTree {
  ns::NamespaceId ns = 0;
  const kv::View& rows;
  std::string entry_key;  // of its top
};

// Makes the tree again at `target`, which must be missing. The channel calls as `user`, a
// superuser.
//
// It reads the contents from their old objects, and writes new files. The caller must hold those
// objects. The tree is in a private directory until it is complete. After a failure it stays there,
// and the message says so. Calls `progress` after each file, and stops if that fails.
Result<Restored> RestoreTree(client::CallChannel* masters, const std::string& user,
                             const DeletedTree& tree, const std::string& target,
                             const std::function<Result<void>(const Restored&)>& progress);

}  // namespace jfs::cli

#endif  // CLI_HISTORY_TREE_RESTORER_H_
