#include "core/data_node/store/trailer_cache.h"

#include <algorithm>

#include "core/blocks/object_format.h"

namespace jfs::blocks {
namespace {

constexpr uint32_t kMissesWithoutTrailer = 2;
constexpr size_t kMostEntries = 256;

uint64_t TrailerBytes(const CacheKey& key) { return ObjectBytes(key.bytes) - key.bytes; }

}  // namespace

std::shared_ptr<SharedSums> TrailerCache::Find(const StoredObject& stored) {
  const CacheKey key = stored.key();
  if (TrailerBytes(key) > limit_ / 8) return nullptr;
  const MonitorLock lock(*monitor_);
  if (const auto at = std::ranges::find(entries_, key, &Entry::key); at != entries_.end()) {
    entries_.splice(entries_.begin(), entries_, at);
  } else {
    entries_.push_front({key});
    if (entries_.size() > kMostEntries) entries_.pop_back();
  }
  Entry& entry = entries_.front();
  if (entry.sums != nullptr && entry.sums->Covers(0, key.bytes)) return entry.sums;
  if (++entry.misses <= kMissesWithoutTrailer) return nullptr;
  entry.sums = std::make_shared<SharedSums>(env_, 0, key.bytes);
  uint64_t used = 0;
  entries_.remove_if([&](const Entry& one) {
    return one.sums != nullptr && (used += TrailerBytes(one.key)) > limit_;
  });
  return entry.sums;
}

}  // namespace jfs::blocks
