#ifndef CORE_DATA_NODE_PIPELINE_CACHE_UPKEEP_H_
#define CORE_DATA_NODE_PIPELINE_CACHE_UPKEEP_H_

#include <array>

#include "absl/status/status.h"

#include "core/data_node/cache/cache_disk.h"
#include "core/data_node/context/context.h"

namespace jfs::blocks {

// Keeps a replica in the cache, if the masters say that its block is stored with these bytes, and
// that its policy allows it. Call it before the replica is removed.
void CacheReplica(const Context& context, Volume* volume, const ReplicaFiles& files,
                  const OpenBlock& block);

// Asks the masters about the objects on a cache disk, one after the other. Evicts those of deleted
// blocks, and applies storage policies that have changed. For one thread. The arguments must
// outlive it.
class CacheReview {
 public:
  CacheReview(const Context& context, CacheDisk* disk) : context_(context), disk_(disk) {}

  // Reviews one object. Every second one is pinned, because eviction would never reach those.
  absl::Status Step();

 private:
  const Context& context_;
  CacheDisk* const disk_;
  bool pinned_ = false;
  std::array<CacheKey, 2> cursors_;  // of all objects, and of the pinned ones
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_PIPELINE_CACHE_UPKEEP_H_
