#ifndef CORE_KV_WRITE_BATCH_H_
#define CORE_KV_WRITE_BATCH_H_

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"

namespace jfs::kv {

// Changes that take effect together. If a key is changed more than once, the last change wins.
// changes() is in key order, so that equal batches give equal bytes on every node.
//
// Every applied row passes through here, so adding one must be cheap. It copies key and value into
// memory that many rows share. The changes are sorted only for changes(), and indexed only for
// Find(). Used by one thread, also for reading.
class WriteBatch {
 public:
  // Both views are valid until the batch is cleared, moved from or destroyed.
  struct Change {
    std::string_view key;
    std::optional<std::string_view> value;  // unset: the key is deleted
  };

  WriteBatch() = default;
  WriteBatch(WriteBatch&& other) noexcept { Swap(other); }
  WriteBatch& operator=(WriteBatch&& other) noexcept {
    WriteBatch(std::move(other)).Swap(*this);
    return *this;
  }

  void Put(std::string_view key, std::string_view value) { Add({key, value}); }
  void Delete(std::string_view key) { Add({key, std::nullopt}); }
  void Add(const Change& change);
  // Adds all changes of `other`, as if its calls were repeated here.
  void Append(const WriteBatch& other);
  // Removes all changes. Keeps some of the memory for the next ones.
  void Clear();
  bool empty() const { return changes_.empty(); }
  // Returns the bytes of all keys and values since the last Clear. They include changes that later
  // ones have replaced.
  size_t bytes() const { return bytes_; }

  // Returns one change for each key. The span is valid until the next change, so do not change the
  // batch while walking it.
  std::span<const Change> changes() const;
  // Returns the changes without sorting them. Of two changes of one key, the later one counts. The
  // span is valid until the next change, or the next call of changes().
  std::span<const Change> history() const { return changes_; }
  // Returns the last change of `key`, or null if there is none. The pointer is valid until the next
  // change, or the next call of changes().
  const Change* Find(std::string_view key) const;
  // Returns the place in history() of each key's last change. Unlike changes(), it costs only what
  // was added since the last call, so it suits scans between writes. It is valid as long as Find's.
  // It may lack keys outside of [lower, upper), which are as for View::Scan.
  using Index = absl::btree_map<std::string_view, size_t>;
  const Index& ordered(std::string_view lower, std::string_view upper) const;

 private:
  struct Block {
    std::unique_ptr<char[]> memory;
    size_t size = 0;
    size_t used = 0;
  };

  // Copies `bytes` to memory that does not move.
  std::string_view Keep(std::string_view bytes);
  void Swap(WriteBatch& other) noexcept;
  size_t BucketOf(std::string_view key) const;

  std::vector<Block> blocks_;
  size_t bytes_ = 0;
  // The first `sorted_` changes are in key order, one for each key. Later ones are in the order in
  // which they were added. These members and the next ones are mutable, because reading sorts
  // and indexes.
  mutable std::vector<Change> changes_;
  mutable size_t sorted_ = 0;
  // The index for Find, a hash table with chains. It covers the first older_.size() changes.
  // `newest_` has the newest change of each bucket, and `older_` the one before each change.
  mutable std::vector<uint32_t> newest_, older_;
  mutable Index ordered_;  // of the first `in_ordered_` changes
  mutable size_t in_ordered_ = 0;
  mutable std::bitset<256> ordered_kinds_;  // the first bytes of the keys that ordered_ takes
};

}  // namespace jfs::kv

#endif  // CORE_KV_WRITE_BATCH_H_
