#include "core/blocks/extent_merge.h"

#include <cstddef>
#include <vector>

#include "core/base/check.h"
#include "core/base/knobs.h"
#include "core/blocks/object_format.h"

namespace jfs::blocks {
namespace {

// If each extent is larger than all later ones together, the largest block has 32 of them.
static_assert(kMaxBlockBytes / kChunkBytes <= uint64_t{1} << 31 &&
              InfoOf(Knob::kManyExtents).value < ns::kMaxExtents);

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
    // Merging a large extent would delay its append, and hardly speed up readers.
    if (Reaches(Knob::kLargeExtentBytes, used) && !Reaches(Knob::kManyExtents, extents.size()) &&
        !truncated)
      break;
    if (truncated || used <= bytes - end) start = extent->start;
    end = extent->start;
  }
  return start;
}

}  // namespace jfs::blocks
