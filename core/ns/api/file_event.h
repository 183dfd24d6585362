#ifndef CORE_NS_API_FILE_EVENT_H_
#define CORE_NS_API_FILE_EVENT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/ns/api/acl_entry.h"
#include "core/ns/api/xattr.h"

namespace jfs::ns {

// A change of the tree, as HDFS's inotify reports it.
struct FileEvent {
  // The numbers are stored. The comments list the fields that are set besides `path`.
  enum class Kind : uint8_t {
    kCreateFile = 0,       // owner, group, mode, replication, bytes (block size), flag (overwrite)
    kCreateDirectory = 1,  // owner, group, mode
    kClose = 2,            // bytes (length; kUnknownLength after a concat)
    kAppend = 3,           // flag (new block)
    kRename = 4,           // target
    kUnlink = 5,
    kTruncate = 6,      // bytes (length)
    kTimes = 7,         // mtime, atime
    kReplication = 8,   // replication
    kOwner = 9,         // owner, group; empty if not given
    kMode = 10,         // mode
    kAcl = 11,          // acl: the whole new list, or none if it was removed
    kSetXAttr = 12,     // xattr
    kRemoveXAttr = 13,  // xattr
  };
  static constexpr uint64_t kUnknownLength = UINT64_MAX;

  Kind kind = Kind::kUnlink;
  std::string path;
  std::string target = {};
  std::string owner = {}, group = {};
  uint16_t mode = 0;
  uint32_t replication = 0;
  uint64_t bytes = 0;
  bool flag = false;
  std::optional<WallMillis> mtime = {}, atime = {};
  std::vector<AclEntry> acl = {};
  XAttr xattr = {};

  // The event log sets these.
  uint32_t ns = 0;
  uint64_t position = 0;  // packed, of the mutation; several events can share it
  WallMillis time = {};

  friend bool operator==(const FileEvent&, const FileEvent&) = default;
};

}  // namespace jfs::ns

#endif  // CORE_NS_API_FILE_EVENT_H_
