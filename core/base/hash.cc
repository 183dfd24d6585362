#include "core/base/hash.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace jfs {

uint64_t Hash64(std::string_view bytes, uint64_t seed) {
  return XXH64(bytes.data(), bytes.size(), seed);
}

}  // namespace jfs
