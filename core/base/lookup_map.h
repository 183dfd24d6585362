#ifndef CORE_BASE_LOOKUP_MAP_H_
#define CORE_BASE_LOOKUP_MAP_H_

#include "absl/container/flat_hash_map.h"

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
  using Base::rehash;
  using Base::reserve;
  using Base::size;
  using Base::try_emplace;
  using Base::operator[];
};

}  // namespace jfs

#endif  // CORE_BASE_LOOKUP_MAP_H_
