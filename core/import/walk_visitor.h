#ifndef CORE_IMPORT_WALK_VISITOR_H_
#define CORE_IMPORT_WALK_VISITOR_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"

// What a walk through the source of an import finds.
namespace jfs::importer {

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

}  // namespace jfs::importer

#endif  // CORE_IMPORT_WALK_VISITOR_H_
