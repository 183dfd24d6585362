#ifndef CORE_KV_KEY_ORDER_H_
#define CORE_KV_KEY_ORDER_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/base/codec.h"

namespace jfs::kv {

// The order of keys: by unsigned bytes, as std::string has it. Most keys differ within their first
// words, and for those a call of memcmp costs more than the comparison.
struct KeyOrder {
  using is_transparent = void;

  bool operator()(std::string_view a, std::string_view b) const {
    const size_t common = std::min(a.size(), b.size());
    size_t at = 0;
    for (; at + sizeof(uint64_t) <= common; at += sizeof(uint64_t)) {
      const auto of_a = LoadBigEndian<uint64_t>(a.data() + at);
      const auto of_b = LoadBigEndian<uint64_t>(b.data() + at);
      if (of_a != of_b) return of_a < of_b;
    }
    for (; at < common; ++at) {
      if (a[at] != b[at]) return static_cast<uint8_t>(a[at]) < static_cast<uint8_t>(b[at]);
    }
    return a.size() < b.size();
  }
};

}  // namespace jfs::kv

#endif  // CORE_KV_KEY_ORDER_H_
