#include "core/kv/write_batch.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

#include "core/base/lookup_map.h"
#include "core/kv/key_order.h"

namespace jfs::kv {
namespace {

// The simulator keeps many small batches, so the first block is small. A busy master reaches the
// largest size and reuses that block.
constexpr size_t kFirstBlockBytes = 1 << 10;
constexpr size_t kLastBlockBytes = 64 << 10;
constexpr uint32_t kNone = UINT32_MAX;
// So many changes are searched faster one by one than with an index.
constexpr size_t kFewChanges = 16;

constexpr auto kKeyLess = [](const WriteBatch::Change& a, const WriteBatch::Change& b) {
  return KeyOrder()(a.key, b.key);
};

}  // namespace

std::string_view WriteBatch::Keep(std::string_view bytes) {
  if (bytes.empty()) return {};
  if (blocks_.empty() || blocks_.back().size - blocks_.back().used < bytes.size()) {
    size_t size = kFirstBlockBytes;
    if (!blocks_.empty()) size = std::clamp(blocks_.back().size * 2, size, kLastBlockBytes);
    size = std::max(size, bytes.size());
    // Not make_unique, which would fill it with zeros.
    blocks_.push_back({std::unique_ptr<char[]>(new char[size]), size});
  }
  Block& block = blocks_.back();
  char* const at = block.memory.get() + block.used;
  std::memcpy(at, bytes.data(), bytes.size());
  block.used += bytes.size();
  return {at, bytes.size()};
}

void WriteBatch::Add(const Change& change) {
  Change kept{Keep(change.key), std::nullopt};
  if (change.value.has_value()) kept.value = Keep(*change.value);
  bytes_ += kept.key.size() + kept.value.value_or("").size();
  changes_.push_back(kept);
}

void WriteBatch::Append(const WriteBatch& other) {
  for (const Change& change : other.changes_) Add(change);
}

void WriteBatch::Clear() {
  if (!blocks_.empty()) {
    // The last block is the largest, except for blocks that were made for one large row.
    Block last = std::move(blocks_.back());
    blocks_.clear();
    if (last.size <= kLastBlockBytes) {
      last.used = 0;
      blocks_.push_back(std::move(last));
    }
  }
  changes_.clear();
  newest_.clear();
  older_.clear();
  ordered_.clear();
  ordered_kinds_.reset();
  bytes_ = sorted_ = in_ordered_ = 0;
}

void WriteBatch::Swap(WriteBatch& other) noexcept {
  std::swap(blocks_, other.blocks_);
  std::swap(bytes_, other.bytes_);
  std::swap(changes_, other.changes_);
  std::swap(sorted_, other.sorted_);
  std::swap(newest_, other.newest_);
  std::swap(older_, other.older_);
  std::swap(ordered_, other.ordered_);
  std::swap(in_ordered_, other.in_ordered_);
  std::swap(ordered_kinds_, other.ordered_kinds_);
}

std::span<const WriteBatch::Change> WriteBatch::changes() const {
  if (sorted_ < changes_.size()) {
    const auto tail = changes_.begin() + static_cast<std::ptrdiff_t>(sorted_);
    if (!std::is_sorted(tail, changes_.end(), kKeyLess))
      std::stable_sort(tail, changes_.end(), kKeyLess);
    std::inplace_merge(changes_.begin(), tail, changes_.end(), kKeyLess);
    // The last one of equal keys is the newest.
    size_t kept = 0;
    for (size_t i = 0; i < changes_.size(); ++i) {
      if (i + 1 < changes_.size() && changes_[i].key == changes_[i + 1].key) continue;
      changes_[kept++] = changes_[i];
    }
    changes_.resize(kept);
    sorted_ = kept;
    // The indexes refer to the order before sorting.
    newest_.clear();
    older_.clear();
    ordered_.clear();
    in_ordered_ = 0;
  }
  return changes_;
}

const WriteBatch::Index& WriteBatch::ordered(std::string_view lower, std::string_view upper) const {
  const auto kind_of = [](std::string_view key) -> size_t {
    return key.empty() ? 0 : static_cast<uint8_t>(key[0]);
  };
  const size_t last = upper.empty() ? ordered_kinds_.size() - 1 : kind_of(upper);
  for (size_t kind = kind_of(lower); kind <= last; ++kind) {
    if (!ordered_kinds_[kind]) in_ordered_ = 0;
    ordered_kinds_[kind] = true;
  }
  for (; in_ordered_ < changes_.size(); ++in_ordered_) {
    const std::string_view key = changes_[in_ordered_].key;
    if (ordered_kinds_[kind_of(key)]) ordered_[key] = in_ordered_;
  }
  return ordered_;
}

size_t WriteBatch::BucketOf(std::string_view key) const {
  return LookupHash(key) & (newest_.size() - 1);
}

const WriteBatch::Change* WriteBatch::Find(std::string_view key) const {
  if (changes_.size() <= kFewChanges) {
    const auto last = std::find_if(changes_.rbegin(), changes_.rend(),
                                   [key](const Change& change) { return change.key == key; });
    return last == changes_.rend() ? nullptr : &*last;
  }
  if (newest_.size() < changes_.size()) {
    newest_.assign(4 * std::bit_ceil(changes_.size()), kNone);
    older_.clear();
  }
  for (auto number = static_cast<uint32_t>(older_.size()); number < changes_.size(); ++number)
    older_.push_back(std::exchange(newest_[BucketOf(changes_[number].key)], number));
  for (uint32_t number = newest_[BucketOf(key)]; number != kNone; number = older_[number]) {
    if (changes_[number].key == key) return &changes_[number];
  }
  return nullptr;
}

}  // namespace jfs::kv
