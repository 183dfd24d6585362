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

  static void Fields(auto& a, auto& self) {
    a(self.stamp, self.start, self.end);
    a.Fixed(self.crc32c);
  }
  friend bool operator==(const Extent&, const Extent&) = default;
};

// One stored version of a block: its last extent, and those that it continues. A block that was
// written at once has only one. Commands carry only the last extent, and the namespace adds `base`.
struct Object {
  uint32_t volume = 0;  // the number of the volume with all extents; 0: there is no object
  uint64_t stamp = 0;   // of the last extent
  uint64_t bytes = 0;   // of the block
  uint32_t crc32c = 0;  // of all these bytes

  uint64_t start = 0;             // of the last extent
  std::vector<Extent> base = {};  // the extents before it, in order
  bool usual_sums = false;        // the writer is known to have used CRC-32C over 512 bytes
  // The MD5 of those checksums, as in HDFS's checksum of a block. Only with a single extent.
  std::optional<std::array<char, 16>> sums_md5 = std::nullopt;
  // An extent is marked as missing or corrupt. Only in answers to GetBlockLocations and FindBlock.
  bool lost = false;

  bool exists() const { return volume != 0; }
  // Returns whether it has any of the fields that objects of release 0.3.0 lack.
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

  // In commands and messages.
  static void Fields(auto& a, auto& self) {
    const bool has_start = HeadFields(a, self);
    a(self.stamp, self.bytes, self.crc32c);
    ExtraFields(a, has_start, self);
  }
  // With all its extents, in rows and block tokens.
  static void WholeFields(auto&& a, auto& self) {
    const bool has_start = HeadFields(a, self);
    if (!self.exists()) return;
    a(self.stamp, self.bytes);
    a.Fixed(self.crc32c);
    ExtraFields(a, has_start, self);
    a.Require(!has_start || !self.base.empty());
  }
  friend bool operator==(const Object&, const Object&) = default;

 private:
  // The first number has the volume, and above that a bit for each extra. So an object without
  // extras has the encoding of earlier builds. Returns whether an extent list follows.
  static bool HeadFields(auto& a, auto& self) {
    constexpr uint64_t kUsualSums = uint64_t{1} << 32, kHasMd5 = kUsualSums << 1,
                       kHasStart = kUsualSums << 2, kLost = kUsualSums << 3;
    uint64_t head = self.volume | (self.usual_sums ? kUsualSums : 0) |
                    (self.sums_md5.has_value() ? kHasMd5 : 0) | (self.start != 0 ? kHasStart : 0) |
                    (self.lost ? kLost : 0);
    a(head);
    a.Assign(self.volume, static_cast<uint32_t>(head));
    a.Assign(self.usual_sums, (head & kUsualSums) != 0);
    a.Assign(self.lost, (head & kLost) != 0);
    if ((head & kHasMd5) != 0) a.Assign(self.sums_md5, std::array<char, 16>());
    a.Require(head < 2 * kLost && (head == 0 || self.exists()));
    return (head & kHasStart) != 0;
  }
  static void ExtraFields(auto& a, bool has_start, auto& self) {
    if (self.sums_md5.has_value()) a(*self.sums_md5);
    if (!has_start) return;
    a(self.start, self.base);
    a.Require(self.start != 0 && self.IsWellFormed());
  }
};

}  // namespace jfs::ns

#endif  // CORE_NS_API_OBJECT_H_
