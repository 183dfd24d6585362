#ifndef TOOLS_JINDO_HISTORY_TREE_RESTORER_H_
#define TOOLS_JINDO_HISTORY_TREE_RESTORER_H_

#include <cstdint>
#include <functional>
#include <string>

#include "core/kv/view.h"
#include "core/ns/request.h"
#include "tools/jindo/answer.h"
#include "tools/jindo/file_system.h"

namespace jfs::tools {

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
// objects. The tree has another name until it is complete. After a failure it keeps that name, and
// the message says so. Calls `progress` after each file, and stops if that fails.
Answer<Restored> RestoreTree(CallChannel* masters, const std::string& user, const DeletedTree& tree,
                             const std::string& target,
                             const std::function<Outcome(const Restored&)>& progress);

}  // namespace jfs::tools

#endif  // TOOLS_JINDO_HISTORY_TREE_RESTORER_H_
