#include "core/data_node/store/trailer_cache.h"

#include <algorithm>

#include "core/base/knobs.h"
#include "core/blocks/object_format.h"

namespace jfs::blocks {
namespace {

constexpr uint32_t kMissesWithoutTrailer = 2;
constexpr Duration kIdleLifetime = 60 * kSecond;
constexpr size_t kMostEntries = 256;

uint64_t TrailerBytes(const CacheKey& key) { return ObjectBytes(key.bytes) - key.bytes; }

}  // namespace

std::shared_ptr<SharedSums> TrailerCache::Find(const StoredObject& stored) {
  const CacheKey key = stored.key();
  if (TrailerBytes(key) > limit_ / 8) return nullptr;
  const MonitorLock lock(*monitor_);
  const Micros now = env_->Now();
  while (!entries_.empty() && entries_.back().used + kIdleLifetime < now) entries_.pop_back();
  if (const auto at = std::ranges::find(entries_, key, &Entry::key); at != entries_.end()) {
    entries_.splice(entries_.begin(), entries_, at);
  } else {
    entries_.push_front({key});
    if (entries_.size() > kMostEntries) entries_.pop_back();
  }
  Entry& entry = entries_.front();
  entry.used = now;
  if (entry.sums != nullptr && entry.sums->Covers(0, key.bytes)) {
    // One slow request must not stall all readers of the object.
    return entry.sums->IsInFlight() ? nullptr : entry.sums;
  }
  entry.sums = nullptr;
  if (++entry.misses <= kMissesWithoutTrailer) return nullptr;
  // If more objects are being read than fit, they would displace each other all the time.
  const uint64_t cost_of_misses = uint64_t{entry.misses} * LimitOf(Knob::kSkippedSumBytes);
  if (CountBytes() + TrailerBytes(key) > limit_ && cost_of_misses < TrailerBytes(key))
    return nullptr;
  entry.misses = 0;
  entry.sums = std::make_shared<SharedSums>(env_, 0, key.bytes);
  uint64_t used = 0;
  entries_.remove_if([&](const Entry& one) {
    return one.sums != nullptr && (used += TrailerBytes(one.key)) > limit_;
  });
  return entry.sums;
}

uint64_t TrailerCache::CountBytes() const {
  uint64_t bytes = 0;
  for (const Entry& entry : entries_) bytes += entry.sums != nullptr ? TrailerBytes(entry.key) : 0;
  return bytes;
}

}  // namespace jfs::blocks
