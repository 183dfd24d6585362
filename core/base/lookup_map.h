#ifndef CORE_BASE_LOOKUP_MAP_H_
#define CORE_BASE_LOOKUP_MAP_H_

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/hash/hash.h"
#include "absl/strings/string_view.h"

namespace jfs {

// A hash map without iteration: keys can be looked up and changed, but nothing walks the map. The
// order of Abseil's map differs between processes, because its hash uses an address. Code that
// depended on the order would behave differently for equal seeds, and on different nodes. With this
// class such code does not compile. //tests/rules/layers lets no other file of core include a hash
// map.
//
// Names and meanings are those of absl::flat_hash_map: inserting invalidates iterators and
// references. Use an iterator only to read or erase the element that it was found for.
template <typename Key, typename Value>
class LookupMap : private absl::flat_hash_map<Key, Value> {
  using Base = absl::flat_hash_map<Key, Value>;

 public:
  using Base::Base;
  using typename Base::const_iterator;
  using typename Base::iterator;

  using Base::at;
  using Base::capacity;
  using Base::clear;
  using Base::contains;
  using Base::emplace;
  using Base::empty;
  using Base::end;
  using Base::erase;
  using Base::find;
  using Base::insert_or_assign;
  using Base::prefetch;
  using Base::rehash;
  using Base::reserve;
  using Base::size;
  using Base::try_emplace;
  using Base::operator[];
};

// A hash that hostile input cannot make collide. It differs between processes, so it may decide
// only where something is kept in memory.
inline uint32_t LookupHash(std::string_view bytes) {
  // For a std::string_view, Debian's Abseil would use std::hash, which has no seed.
  return static_cast<uint32_t>(absl::Hash<absl::string_view>()({bytes.data(), bytes.size()}));
}

// A key that points to bytes elsewhere, and keeps their hash. So a large map is rehashed, and most
// keys are compared, without a cache miss for those bytes.
class HashedView {
 public:
  // REQUIRES: fewer than 4 GiB.
  explicit HashedView(std::string_view bytes)
      : data_(bytes.data()), size_(static_cast<uint32_t>(bytes.size())), hash_(LookupHash(bytes)) {}

  friend bool operator==(const HashedView& a, const HashedView& b) {
    if (a.hash_ != b.hash_ || a.size_ != b.size_) return false;
    return a.data_ == b.data_ || a.view() == b.view();
  }
  template <typename State>
  friend State AbslHashValue(State state, const HashedView& key) {
    return State::combine(std::move(state), key.hash_);
  }

 private:
  std::string_view view() const { return {data_, size_}; }

  const char* data_;
  uint32_t size_, hash_;
};

}  // namespace jfs

#endif  // CORE_BASE_LOOKUP_MAP_H_
