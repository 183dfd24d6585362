#include "net/hdfs/client/tree_walk.h"

#include <cstdint>

#include "core/base/concat.h"

namespace jfs::client {

bool WalkTree(FileSystem* fs, const std::string& path, const FileStatus& status,
              const TreeVisitor& visitor) {
  if (!visitor.visit(path, status)) return false;
  std::string after;
  for (uint32_t remaining = status.filetype() == FileStatus::IS_DIR ? 1 : 0; remaining > 0;) {
    const auto page = fs->ListPage(path, after, &remaining, visitor.with_locations);
    if (!page.ok()) visitor.fail(path, page.failure().message);
    if (!page.ok() || !page->has_value()) break;
    for (const FileStatus& child : **page) {
      after = child.path();
      if (after.empty()) return true;  // a file has replaced the directory
      if (!WalkTree(fs, Concat(path, path == "/" ? "" : "/", after), child, visitor)) return false;
    }
  }
  return true;
}

}  // namespace jfs::client
