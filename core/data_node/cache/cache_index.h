#ifndef CORE_DATA_NODE_CACHE_CACHE_INDEX_H_
#define CORE_DATA_NODE_CACHE_CACHE_INDEX_H_

#include <array>
#include <cstdint>
#include <list>
#include <map>
#include <set>
#include <vector>

#include "core/data_node/cache/cache_file.h"

namespace jfs::blocks {

// Knows the pages on one cache disk, and decides which objects go: a segmented LRU. An object
// begins in probation, and is protected once it has been read again. Protected and pinned objects
// together stay below the low watermark, so a scan only evicts objects in probation. One caller at
// a time.
class CacheIndex {
 public:
  struct Entry {
    CacheKey key;
    uint64_t serial = 0;  // tells it from an earlier entry with this key
    ns::InodeId file_id = 0;
    CacheTier tier = CacheTier::kProbation;
    std::vector<bool> pages;
    uint64_t cached_bytes = 0;
    uint64_t read_bytes = 0;  // delivered to readers
    uint64_t charge = 0;      // what it counts for
  };

  // An entry counts for at least `high_bytes / max_entries`, which bounds the memory of the index.
  // REQUIRES: low_bytes <= high_bytes.
  CacheIndex(uint64_t page_bytes, uint64_t high_bytes, uint64_t low_bytes,
             uint64_t max_entries = 1'000'000);

  // Entries are valid until they are removed. These return null if there is none.
  const Entry* Find(const CacheKey& key) const;
  const Entry* FindAfter(const CacheKey& key, bool pinned_only) const;
  // Returns the entry with this key, which is new and empty unless there was one.
  const Entry* Add(const CacheKey& key, ns::InodeId file_id);
  void Remove(const Entry* entry);

  // Notes that the disk has the pages [first, end).
  void AddPages(const Entry* entry, uint64_t first, uint64_t end);
  // Notes a use. Only a `hit` can promote the entry.
  void NoteRead(const Entry* entry, uint64_t bytes, bool hit);
  // An entry for which there is no room among the pinned ones is protected instead.
  void SetTier(const Entry* entry, CacheTier tier);

  // Returns the entry to evict next, if the entries count for more than `bytes`.
  const Entry* FindVictim(uint64_t bytes) const;

  uint64_t high_bytes() const { return high_bytes_; }
  uint64_t low_bytes() const { return low_bytes_; }
  uint64_t bytes() const;
  uint64_t pinned_bytes() const { return TierOf(CacheTier::kPinned).bytes; }
  uint64_t size() const { return by_key_.size(); }

 private:
  using Entries = std::list<Entry>;
  struct Tier {
    Entries entries;  // the last one was used most recently
    uint64_t bytes = 0;
  };

  const Tier& TierOf(CacheTier tier) const { return tiers_[static_cast<size_t>(tier)]; }
  Tier& TierOf(CacheTier tier) { return tiers_[static_cast<size_t>(tier)]; }
  void Move(Entries::iterator entry, CacheTier tier);

  const uint64_t page_bytes_, high_bytes_, low_bytes_, least_charge_;
  const uint64_t kept_bytes_;  // the limit for protected and pinned entries
  uint64_t last_serial_ = 0;
  std::array<Tier, 3> tiers_;
  std::map<CacheKey, Entries::iterator> by_key_;
  std::set<CacheKey> pinned_;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_CACHE_CACHE_INDEX_H_
