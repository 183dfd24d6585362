#include "core/data_node/cache/block_cache.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "core/base/hash.h"

namespace jfs::blocks {

BlockCache::BlockCache(Env* env, const std::vector<CacheDiskConfig>& disks,
                       const CacheOptions& options, PlantedBugs bugs)
    : reports_(env) {
  for (const CacheDiskConfig& disk : disks) {
    disks_.push_back(std::make_unique<CacheDisk>(env, disk, options, &reports_, bugs));
  }
}

CacheDisk* BlockCache::Open(const CacheItem& item) {
  const bool wanted = item.policy != ns::StoragePolicy::kCold && item.key.bytes <= kMaxCachedBytes;
  for (const std::unique_ptr<CacheDisk>& disk : disks_) {
    if (!disk->Find(item.key).has_value()) continue;
    disk->Apply(item);
    if (wanted) return disk.get();
  }
  if (!wanted) return nullptr;
  // The disks that work get objects in proportion to their sizes.
  uint64_t total = 0;
  std::vector<uint64_t> ends;
  for (const std::unique_ptr<CacheDisk>& disk : disks_) {
    const CacheDisk::Status status = disk->status();
    ends.push_back(total += status.problem.ok() ? status.limit : 0);
  }
  if (total == 0) return nullptr;
  const uint64_t place = HashCombine(item.key.volume, item.key.block) % total;
  return disks_[std::ranges::upper_bound(ends, place) - ends.begin()].get();
}

bool BlockCache::Has(const CacheKey& key) {
  return std::ranges::any_of(disks_, [&](const std::unique_ptr<CacheDisk>& disk) {
    return disk->CachedUntil(key, 0, key.bytes) == key.bytes;
  });
}

void BlockCache::EvictReplaced(const CacheKey& key, const ns::Object& stored) {
  for (const std::unique_ptr<CacheDisk>& disk : disks_) {
    for (std::optional<CacheItem> old = disk->FindAfter({key.volume, key.block}, false);
         old.has_value() && old->key.volume == key.volume && old->key.block == key.block;
         old = disk->FindAfter(old->key, false)) {
      if (!stored.HasExtent(old->key.stamp)) disk->Evict(old->key);
    }
  }
}

void BlockCache::Evict(const CacheKey& key) {
  for (const std::unique_ptr<CacheDisk>& disk : disks_) {
    if (disk->Find(key).has_value()) disk->Evict(key);
  }
}

}  // namespace jfs::blocks
