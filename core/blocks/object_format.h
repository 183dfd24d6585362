#ifndef CORE_BLOCKS_OBJECT_FORMAT_H_
#define CORE_BLOCKS_OBJECT_FORMAT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/blocks/sum_format.h"
#include "core/ns/request.h"

// An object of a block store: the bytes of one block, from the first byte on, so that any tool can
// read them. After them come the CRC-32C of each chunk of the block, and a footer. The format is
// described in docs/internals/formats/objects.md.
namespace jfs::blocks {

// The bytes that one checksum covers. Only the last chunk of a block may be shorter.
inline constexpr uint32_t kChunkBytes = 512;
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

// Returns the size of the object of a block.
constexpr uint64_t ObjectBytes(uint64_t block_bytes) {
  return block_bytes + ChunksOf(block_bytes) * kSumBytes + kFooterBytes;
}

// Identifies an object in its store.
struct ObjectId {
  ns::BlockId block = 0;
  uint64_t stamp = 0;
  friend auto operator<=>(const ObjectId&, const ObjectId&) = default;
};

struct Footer {
  ObjectId id;
  uint64_t bytes = 0;        // of the block
  uint32_t crc32c = 0;       // of the whole block
  uint32_t sums_crc32c = 0;  // of all the checksums between block and footer
  // The generation stamp of the replica that became the object. 0 if older data servers, which
  // reject any other value, may still read it.
  uint64_t generation_stamp = 0;
  SumFormat format = {};  // see OpenBlock
  friend bool operator==(const Footer&, const Footer&) = default;
};

// Returns the kFooterBytes bytes of a footer.
std::string EncodeFooter(const Footer& footer);
// Returns nothing if the bytes are not a footer of this format, or are corrupt.
std::optional<Footer> DecodeFooter(std::string_view bytes);

// Returns the name of an object. `volume_id` has 16 bytes. Objects are spread over 256 folders, by
// the last byte of the block's id.
std::string ObjectName(std::string_view volume_id, const ObjectId& id);
// Returns the id in a name that ObjectName made for this volume, or nothing.
std::optional<ObjectId> ParseObjectName(std::string_view volume_id, std::string_view name);

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_OBJECT_FORMAT_H_
