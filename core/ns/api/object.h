#ifndef CORE_NS_API_OBJECT_H_
#define CORE_NS_API_OBJECT_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

// Where the bytes of a block are in a block store (docs/internals/decisions/0031-extents.md).
namespace jfs::ns {

// Extents begin at multiples of this, so that no chunk with a checksum lies in two of them.
inline constexpr uint64_t kExtentAlignment = 512;
// Data servers merge extents before a block has so many.
inline constexpr size_t kMaxExtents = 40;

// One immutable object of the store, with the bytes [start, end) of a block. Of these, the block
// uses the ones before the start of its next extent.
struct Extent {
  uint64_t stamp = 0;  // from ReserveStamps; no two objects have the same one
  uint64_t start = 0, end = 0;
  uint32_t crc32c = 0;  // of the bytes [0, end) that the block had when this was stored

  uint64_t bytes() const { return end - start; }
  friend bool operator==(const Extent&, const Extent&) = default;
};

// One stored version of a block: its last extent, and those that it continues. A block that was
// written at once has only one. Commands carry only the last extent, and the namespace adds `base`.
struct Object {
  uint32_t volume = 0;  // the number of the volume with all extents; 0: there is no object
  uint64_t stamp = 0;   // of the last extent
  uint64_t bytes = 0;   // of the block
  uint32_t crc32c = 0;  // of all these bytes

  // The rest needs kExtentRules.
  uint64_t start = 0;             // of the last extent
  std::vector<Extent> base = {};  // the extents before it, in order
  bool usual_sums = false;        // the writer is known to have used CRC-32C over 512 bytes
  // The MD5 of those checksums, as in HDFS's checksum of a block. Only with a single extent.
  std::optional<std::array<char, 16>> sums_md5 = std::nullopt;
  // An extent is marked as missing or corrupt. Only in answers to GetBlockLocations and FindBlock.
  bool lost = false;

  bool exists() const { return volume != 0; }
  // Returns whether it has anything that needs kExtentRules.
  bool has_extras() const { return start != 0 || usual_sums || sums_md5.has_value() || lost; }
  Extent last() const { return {stamp, start, bytes, crc32c}; }
  // Returns all extents in order; none unless it exists.
  std::vector<Extent> extents() const;
  bool HasExtent(uint64_t extent_stamp) const;
  // Returns whether the extents are aligned, in order and without gaps. `base` may be missing.
  bool IsWellFormed() const;
  // Returns `tail` on top of the extents of this object that begin before it.
  // REQUIRES: tail.start <= bytes.
  Object ExtendedBy(Object tail) const;

  friend bool operator==(const Object&, const Object&) = default;
};

}  // namespace jfs::ns

#endif  // CORE_NS_API_OBJECT_H_
