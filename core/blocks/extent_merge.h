#ifndef CORE_BLOCKS_EXTENT_MERGE_H_
#define CORE_BLOCKS_EXTENT_MERGE_H_

#include <cstdint>

#include "core/ns/api/object.h"

namespace jfs::blocks {

// Returns where the extent of an append begins that follows the first `bytes` bytes of `stored`.
// The bytes from there on are copied, which merges the extents that have them. It is the last
// chunk at least, and as much more as keeps these promises:
//   - A block has fewer than ns::kMaxExtents extents.
//   - All appends together copy each byte a logarithmic number of times, besides that last chunk.
//   - At least half of an extent is in use, unless it is shorter than two chunks.
// REQUIRES: 0 < bytes <= stored.bytes.
uint64_t ChooseExtentStart(const ns::Object& stored, uint64_t bytes);

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_EXTENT_MERGE_H_
