#include "core/data_node/cache/cache_index.h"

#include <algorithm>
#include <utility>

namespace jfs::blocks {

CacheIndex::CacheIndex(uint64_t page_bytes, uint64_t high_bytes, uint64_t low_bytes,
                       uint64_t max_entries)
    : page_bytes_(page_bytes),
      high_bytes_(high_bytes),
      low_bytes_(low_bytes),
      least_charge_(high_bytes / max_entries),
      kept_bytes_(std::min(low_bytes, high_bytes / 5 * 4)) {}

const CacheIndex::Entry* CacheIndex::Find(const CacheKey& key) const {
  const auto found = by_key_.find(key);
  return found == by_key_.end() ? nullptr : &*found->second;
}

const CacheIndex::Entry* CacheIndex::FindAfter(const CacheKey& key, bool pinned_only) const {
  if (pinned_only) {
    const auto next = pinned_.upper_bound(key);
    return next == pinned_.end() ? nullptr : Find(*next);
  }
  const auto next = by_key_.upper_bound(key);
  return next == by_key_.end() ? nullptr : &*next->second;
}

const CacheIndex::Entry* CacheIndex::Add(const CacheKey& key, ns::InodeId file_id) {
  if (const Entry* const known = Find(key)) return known;
  Entries& entries = TierOf(CacheTier::kProbation).entries;
  entries.push_back({.key = key,
                     .serial = ++last_serial_,
                     .file_id = file_id,
                     .pages = std::vector<bool>(PagesOf(key.bytes, page_bytes_))});
  by_key_.emplace(key, std::prev(entries.end()));
  AddPages(&entries.back(), 0, 0);
  return Find(key);
}

void CacheIndex::Remove(const Entry* entry) {
  const Entries::iterator at = by_key_.extract(entry->key).mapped();
  pinned_.erase(at->key);
  TierOf(at->tier).bytes -= at->charge;
  TierOf(at->tier).entries.erase(at);
}

void CacheIndex::AddPages(const Entry* entry, uint64_t first, uint64_t end) {
  Entry& grown = *by_key_.at(entry->key);
  for (uint64_t page = first; page < end; ++page) {
    if (!grown.pages[page])
      grown.cached_bytes += std::min(page_bytes_, grown.key.bytes - page * page_bytes_);
    grown.pages[page] = true;
  }
  // Scattered pages can touch every disk block with checksums.
  const uint64_t overhead = ChunksOf(grown.key.bytes) * kSumBytes + page_bytes_ / 4;
  const uint64_t charge = std::max(grown.cached_bytes + overhead, least_charge_);
  TierOf(grown.tier).bytes += charge - std::exchange(grown.charge, charge);
  SetTier(entry, grown.tier);
}

void CacheIndex::NoteRead(const Entry* entry, uint64_t bytes, bool hit) {
  Entry& read = *by_key_.at(entry->key);
  read.read_bytes += bytes;
  // Counting requests would not do: one pass over an object can take many.
  const bool reread = hit && read.read_bytes >= read.cached_bytes + read.cached_bytes / 2;
  SetTier(entry, reread ? std::max(read.tier, CacheTier::kProtected) : read.tier);
}

void CacheIndex::SetTier(const Entry* entry, CacheTier tier) {
  const Entries::iterator at = by_key_.at(entry->key);
  Move(at, tier);
  if (pinned_bytes() > kept_bytes_) Move(at, CacheTier::kProtected);
  Tier& protected_tier = TierOf(CacheTier::kProtected);
  // It would displace all others, and then follow them.
  if (at->tier == CacheTier::kProtected && pinned_bytes() + at->charge > kept_bytes_)
    Move(at, CacheTier::kProbation);
  while (pinned_bytes() + protected_tier.bytes > kept_bytes_)
    Move(protected_tier.entries.begin(), CacheTier::kProbation);
}

void CacheIndex::Move(Entries::iterator entry, CacheTier tier) {
  Tier &from = TierOf(entry->tier), &to = TierOf(tier);
  to.entries.splice(to.entries.end(), from.entries, entry);
  from.bytes -= entry->charge;
  to.bytes += entry->charge;
  if (tier == entry->tier) return;
  entry->tier = tier;
  if (tier == CacheTier::kPinned) {
    pinned_.insert(entry->key);
  } else {
    pinned_.erase(entry->key);
  }
}

const CacheIndex::Entry* CacheIndex::FindVictim(uint64_t bytes) const {
  if (this->bytes() <= bytes) return nullptr;
  return &std::ranges::find_if(tiers_, [](const Tier& tier) {
            return !tier.entries.empty();
          })->entries.front();
}

uint64_t CacheIndex::bytes() const { return tiers_[0].bytes + tiers_[1].bytes + tiers_[2].bytes; }

}  // namespace jfs::blocks
