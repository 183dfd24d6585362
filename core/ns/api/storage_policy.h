#ifndef CORE_NS_API_STORAGE_POLICY_H_
#define CORE_NS_API_STORAGE_POLICY_H_

#include <cstdint>

namespace jfs::ns {

// The storage policy of a file or directory, with the ids of HDFS. It tells data servers how to
// cache the file's blocks. An inode without one has that of the nearest directory above.
enum class StoragePolicy : uint8_t {
  kNone = 0,
  kCold = 2,  // not cached
  kWarm = 5,  // cached until evicted, as are kNone and the ids that have no name here
  kHot = 7,   // pinned in the cache
  kLast = 15,
};

}  // namespace jfs::ns

#endif  // CORE_NS_API_STORAGE_POLICY_H_
