#ifndef CORE_BLOCKS_OBJECT_FORMAT_H_
#define CORE_BLOCKS_OBJECT_FORMAT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/blocks/sum_format.h"
#include "core/ns/api/request.h"

// An object of a block store: the bytes of one extent of a block, unchanged, so that any tool can
// read them. After them come the CRC-32C of each chunk, and a footer. The format is described in
// docs/internals/formats/objects.md.
namespace jfs::blocks {

// The bytes that one checksum covers. Only the last chunk of a block may be shorter.
inline constexpr uint32_t kChunkBytes = 512;
static_assert(kChunkBytes == ns::kExtentAlignment);
inline constexpr uint64_t kSumBytes = 4;
inline constexpr uint64_t kFooterBytes = 64;
// No client writes larger blocks.
inline constexpr uint64_t kMaxBlockBytes = uint64_t{1} << 40;

constexpr uint64_t ChunksOf(uint64_t block_bytes) {
  return (block_bytes + kChunkBytes - 1) / kChunkBytes;
}
constexpr uint64_t PagesOf(uint64_t bytes, uint64_t page_bytes) {
  return (bytes + page_bytes - 1) / page_bytes;
}

// Consecutive chunks of a block, and one checksum for each.
struct Chunks {
  std::string data, sums;
  bool verified = false;  // the data matches the checksums
};

// Returns the size of an object with so many bytes of a block.
constexpr uint64_t ObjectBytes(uint64_t block_bytes) {
  return block_bytes + ChunksOf(block_bytes) * kSumBytes + kFooterBytes;
}

// Identifies an object in its store.
struct ObjectId {
  ns::BlockId block = 0;
  uint64_t stamp = 0;
  friend auto operator<=>(const ObjectId&, const ObjectId&) = default;
};

// The first bytes of a block, which a replica or an extent lacks because they were stored before.
struct Prefix {
  uint64_t bytes = 0;   // whole chunks
  uint32_t crc32c = 0;  // of these bytes, which tells the versions of a truncated block apart
  friend bool operator==(const Prefix&, const Prefix&) = default;
};

// Returns the CRC-32C of the first of two texts, from that of both and that of the second.
uint32_t Crc32cOfFirst(uint32_t both, uint32_t second, uint64_t second_bytes);

// Returns a number above 0. Two files have the same one only if their ids are billions apart.
constexpr uint32_t FileTagOf(ns::InodeId file) {
  constexpr uint64_t kPrime = 4'000'000'007;
  return static_cast<uint32_t>(file % kPrime) + 1;
}

struct Footer {
  ObjectId id;
  uint64_t bytes = 0;        // of the block, in this object
  uint32_t crc32c = 0;       // of the block up to the last of them, with the prefix
  uint32_t sums_crc32c = 0;  // of all the checksums between bytes and footer
  // The generation stamp of the replica that became the object. 0 before release 0.4.0.
  uint64_t generation_stamp = 0;
  SumFormat format = {};  // see OpenBlock
  Prefix prefix = {};
  // FileTagOf the file that had the block; a concat moves blocks to another one. 0 before
  // release 0.4.0.
  uint32_t file_tag = 0;

  ns::Extent extent() const { return {id.stamp, prefix.bytes, prefix.bytes + bytes, crc32c}; }
  // Returns the CRC-32C of the whole object that ends with this footer.
  uint32_t Crc32cOfObject() const;
  friend bool operator==(const Footer&, const Footer&) = default;
};

// Returns the kFooterBytes bytes of a footer.
std::string EncodeFooter(const Footer& footer);
// Returns nothing if the bytes are not a footer of this format, or are corrupt.
std::optional<Footer> DecodeFooter(std::string_view bytes);
// Returns the footer of a whole object, or nothing if any of its bytes is corrupt or missing.
std::optional<Footer> VerifyObject(std::string_view object);

// Returns the name of an object. `volume_id` has 16 bytes. Objects are spread over 256 folders, by
// the last byte of the block's id.
std::string ObjectName(std::string_view volume_id, const ObjectId& id);
// Returns the id in a name that ObjectName made for this volume, or nothing.
std::optional<ObjectId> ParseObjectName(std::string_view volume_id, std::string_view name);

// A cut marker says that the bytes which a block has under generation stamps above `id.stamp` need
// not continue its earlier ones. It is listed with the block's objects.
std::string CutMarkerName(std::string_view volume_id, const ObjectId& id);
std::optional<ObjectId> ParseCutMarkerName(std::string_view volume_id, std::string_view name);

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_OBJECT_FORMAT_H_
