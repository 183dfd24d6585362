#include "core/ns/api/object.h"

#include <algorithm>

namespace jfs::ns {

std::vector<Extent> Object::extents() const {
  std::vector<Extent> all = base;
  if (exists()) all.push_back(last());
  return all;
}

bool Object::HasExtent(uint64_t extent_stamp) const {
  return exists() &&
         (stamp == extent_stamp || std::ranges::count(base, extent_stamp, &Extent::stamp) > 0);
}

bool Object::IsWellFormed() const {
  if (start == 0) return base.empty();
  if (start % kExtentAlignment != 0 || start >= bytes || base.size() >= kMaxExtents) return false;
  uint64_t next = start;
  for (auto extent = base.rbegin(); extent != base.rend(); next = extent++->start) {
    if (extent->start % kExtentAlignment != 0 || extent->start >= next || extent->end < next) {
      return false;
    }
  }
  return base.empty() || next == 0;
}

Object Object::ExtendedBy(Object tail) const {
  tail.base = extents();
  std::erase_if(tail.base, [&](const Extent& extent) { return extent.start >= tail.start; });
  return tail;
}

}  // namespace jfs::ns
