#ifndef CORE_KV_KEY_HEAD_H_
#define CORE_KV_KEY_HEAD_H_

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "core/base/codec.h"

namespace jfs::kv {

// The first 16 bytes of a key, filled up with zeros. If two heads differ, their keys have the same
// order as they have. If they are equal, only the keys can tell.
//
// A large search tree keeps heads in its nodes. Then most comparisons need no other memory.
struct KeyHead {
  explicit KeyHead(std::string_view key) {
    char bytes[16] = {};
    std::copy_n(key.data(), std::min(key.size(), sizeof(bytes)), bytes);
    first = LoadBigEndian<uint64_t>(bytes);
    second = LoadBigEndian<uint64_t>(bytes + 8);
  }

  uint64_t first, second;
};

// Orders the elements of a search tree by their keys. An element has a member `head` and a function
// `key()`. SoughtKey finds one.
struct HeadOrder {
  using is_transparent = void;

  template <typename A, typename B>
  bool operator()(const A& a, const B& b) const {
    if (a.head.first != b.head.first) return a.head.first < b.head.first;
    if (a.head.second != b.head.second) return a.head.second < b.head.second;
    // Abseil's trees test the order by comparing each element with itself.
    if (static_cast<const void*>(&a) == &b) return false;
    return a.key() < b.key();
  }
};

struct SoughtKey {
  explicit SoughtKey(std::string_view key) : head(key), bytes(key) {}
  std::string_view key() const { return bytes; }

  KeyHead head;
  std::string_view bytes;
};

}  // namespace jfs::kv

#endif  // CORE_KV_KEY_HEAD_H_
