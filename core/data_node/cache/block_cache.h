#ifndef CORE_DATA_NODE_CACHE_BLOCK_CACHE_H_
#define CORE_DATA_NODE_CACHE_BLOCK_CACHE_H_

#include <memory>
#include <vector>

#include "core/base/planted_bug.h"
#include "core/blocks/cache_reports.h"
#include "core/data_node/cache/cache_disk.h"

namespace jfs::blocks {

// The cache of a data server for objects in buckets: its disks, and which of them has an object.
// Any thread may call any function.
class BlockCache {
 public:
  // Without disks it caches nothing. `env` and the disks must outlive it.
  BlockCache(Env* env, const std::vector<CacheDiskConfig>& disks, const CacheOptions& options,
             PlantedBugs bugs);

  // Returns the disk that has the object or would get it, after applying the item's policy. Null
  // if the object is not to be cached.
  CacheDisk* Open(const CacheItem& item);
  // Returns whether all of the object is cached.
  bool Has(const CacheKey& key);
  // Evicts the objects of the key's block that `stored` does not have, such as merged extents.
  void EvictReplaced(const CacheKey& key, const ns::Object& stored);
  void Evict(const CacheKey& key);

  const std::vector<std::unique_ptr<CacheDisk>>& disks() const { return disks_; }
  CacheReports& reports() { return reports_; }

 private:
  CacheReports reports_;
  std::vector<std::unique_ptr<CacheDisk>> disks_;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_CACHE_BLOCK_CACHE_H_
