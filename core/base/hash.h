#ifndef CORE_BASE_HASH_H_
#define CORE_BASE_HASH_H_

#include <cstdint>
#include <string_view>

#include "core/base/random.h"

namespace jfs {

// Returns the XXH64 of `bytes`. It is the same on every platform and in every version, because
// event hashes, state hashes and the simulator's decisions about faults depend on it. It does not
// protect against hostile input.
uint64_t Hash64(std::string_view bytes, uint64_t seed = 0);

// Adds `value` to a running hash. The order of the values matters.
constexpr uint64_t HashCombine(uint64_t hash, uint64_t value) { return Mix64(hash ^ Mix64(value)); }

}  // namespace jfs

#endif  // CORE_BASE_HASH_H_
