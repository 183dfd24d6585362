#ifndef CORE_DATA_NODE_STORE_TRAILER_CACHE_H_
#define CORE_DATA_NODE_STORE_TRAILER_CACHE_H_

#include <cstdint>
#include <list>
#include <memory>

#include "core/blocks/env.h"
#include "core/data_node/store/stored_object.h"

namespace jfs::blocks {

// All checksums of the objects in which readers keep missing the cache, so that a further range
// costs one request instead of three. They are verified against the footer, so the bytes of another
// object in this one's place do not fit them. Any thread may call any function.
class TrailerCache {
 public:
  // It keeps `limit` bytes of checksums, and at most an eighth of that for one object.
  TrailerCache(Env* env, uint64_t limit) : env_(env), limit_(limit), monitor_(env->NewMonitor()) {}

  // Notes that a reader needs checksums of an object. Returns null the first few times, because a
  // single read would pay for many that it does not need, and for longer if the cache is full.
  std::shared_ptr<SharedSums> Find(const StoredObject& stored);

 private:
  struct Entry {
    CacheKey key;
    Micros used{};
    uint32_t misses = 0;
    std::shared_ptr<SharedSums> sums = nullptr;
  };

  uint64_t CountBytes() const;

  Env* const env_;
  const uint64_t limit_;
  const std::unique_ptr<Monitor> monitor_;  // guards the next one
  std::list<Entry> entries_;                // the most recently used first
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_STORE_TRAILER_CACHE_H_
