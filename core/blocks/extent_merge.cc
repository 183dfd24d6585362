#include "core/blocks/extent_merge.h"

#include <cstddef>
#include <vector>

#include "core/base/check.h"
#include "core/blocks/object_format.h"

namespace jfs::blocks {
namespace {

// Merging an extent of this size would delay its append, and hardly speed up readers. So it stays
// unless the block has many extents.
constexpr uint64_t kLargeExtentBytes = uint64_t{4} << 20;
constexpr size_t kManyExtents = 32;
// If each extent is larger than all later ones together, the largest block has 32 of them.
static_assert(kMaxBlockBytes / kChunkBytes <= uint64_t{1} << 31 && kManyExtents < ns::kMaxExtents);

}  // namespace

uint64_t ChooseExtentStart(const ns::Object& stored, uint64_t bytes) {
  CHECK(bytes > 0 && bytes <= stored.bytes);
  const std::vector<ns::Extent> extents = stored.extents();
  uint64_t start = (bytes - 1) / kChunkBytes * kChunkBytes;
  uint64_t end = start;  // of what remains in use of an extent
  for (auto extent = extents.rbegin(); extent != extents.rend(); ++extent) {
    if (extent->start >= end) continue;
    const uint64_t used = end - extent->start;
    const bool truncated = 2 * used < extent->bytes();
    if (used >= kLargeExtentBytes && extents.size() < kManyExtents && !truncated) break;
    if (truncated || used <= bytes - end) start = extent->start;
    end = extent->start;
  }
  return start;
}

}  // namespace jfs::blocks
