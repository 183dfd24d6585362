#ifndef CLI_IMPORT_WALKER_H_
#define CLI_IMPORT_WALKER_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"

#include "core/import/walk_visitor.h"

// Walks through a tree of the local file system. Does not follow links.
namespace jfs::cli {

using importer::LocalEntry;
using importer::WalkVisitor;

struct WalkOptions {
  bool one_file_system = false;  // skips other file systems that are mounted below the root
  // HDFS takes no path with more than 1000 names. While the walk is below a directory, that level
  // needs a descriptor and a buffer.
  uint32_t max_depth = 900;
};

// Walks through the tree. The memory depends only on the depth of the tree. An error says why the
// root cannot be read; the visitor gets no calls then. Ignores files that vanish during the walk.
absl::Status Walk(const std::string& root, const WalkOptions& options, WalkVisitor* visitor);

// Returns why HDFS cannot hold an entry with this name, or an empty text if it can.
std::string_view NameTrouble(std::string_view name);

}  // namespace jfs::cli

#endif  // CLI_IMPORT_WALKER_H_
