#ifndef CORE_NS_TABLES_CHANGED_DIRECTORIES_H_
#define CORE_NS_TABLES_CHANGED_DIRECTORIES_H_

#include <set>

#include "core/ns/api/request.h"

namespace jfs::ns {

// The directories whose permissions, entries or entries' owners may have changed.
struct ChangedDirectories {
  std::set<InodeId> changed;
  std::set<InodeId> moved;  // those of them that were renamed
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_CHANGED_DIRECTORIES_H_
