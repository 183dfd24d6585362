#ifndef CLI_IMPORT_WALKER_H_
#define CLI_IMPORT_WALKER_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"

// Walks through a tree of the local file system. Does not follow links.
namespace jfs::cli {

struct LocalEntry {
  std::string path;   // below the root of the walk; empty for the root itself
  uint32_t mode = 0;  // permission bits, 07777
  uint32_t uid = 0, gid = 0;
  uint64_t mtime_millis = 0, atime_millis = 0;  // since 1970; earlier times count as 1970
  uint64_t bytes = 0;                           // of files
};

class WalkVisitor {
 public:
  virtual ~WalkVisitor() = default;
  // Are called before and after the contents of a directory. The root comes first.
  virtual void EnterDirectory(const LocalEntry& directory) = 0;
  virtual void LeaveDirectory() = 0;
  virtual void File(const LocalEntry& file) = 0;
  // Called for an entry that HDFS cannot hold. Nothing below such a directory is visited.
  virtual void Skip(const std::string& path, std::string_view reason) = 0;
  // Called for an entry that cannot be read. The contents of such a directory are missing.
  virtual void Trouble(const std::string& path, const absl::Status& status) = 0;
  // Returns true to end the walk.
  virtual bool Stopped() { return false; }
};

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
