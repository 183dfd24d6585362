#ifndef CORE_LOG_BLOCK_H_
#define CORE_LOG_BLOCK_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/identity.h"

// A block is what the device writes as a whole or not at all. So a crash can tear a batch only
// between blocks. Every block says where it belongs and has its own checksum. This is how recovery
// tells a block that was never written from one that went bad. Byte for byte:
// docs/internals/formats/log.md.
namespace jfs::log {

inline constexpr uint32_t kSmallBlockBytes = 512;
inline constexpr uint32_t kLargeBlockBytes = 4096;
inline constexpr uint32_t kBlockHeaderBytes = 52;
// Version of the block and of the batch record inside it.
inline constexpr uint8_t kBlockVersion = 1;

inline constexpr bool IsBlockSize(uint32_t bytes) {
  return bytes == kSmallBlockBytes || bytes == kLargeBlockBytes;
}
inline constexpr uint32_t BlockPayloadBytes(uint32_t block_bytes) {
  return block_bytes - kBlockHeaderBytes;
}

// Returns the number of blocks that `payload_bytes` bytes of batch record take: at least one.
uint64_t BlocksFor(uint64_t payload_bytes, uint32_t block_bytes);

// Where a batch is, and which earlier batches it proves to be durable. Equal in all blocks of
// the batch.
struct BatchPlace {
  uint64_t epoch = 0;        // of the segment
  Incarnation incarnation;   // of the disk
  uint32_t first_block = 0;  // in the segment; block 0 is the segment header
  uint64_t sequence = 0;     // of the batch, from 1
  uint64_t watermark = 0;    // every batch up to this sequence was durable when this one was built
};

// The blocks of one batch, ready to be written, and its checksum: the CRC-32C over the blocks' own
// CRCs, four big-endian bytes each. The next batch repeats it.
struct EncodedBatch {
  std::string blocks;
  uint32_t crc = 0;
};
EncodedBatch EncodeBlocks(std::string_view record, const BatchPlace& place, uint32_t block_bytes);

// Adds the CRC of one more block to a batch checksum.
uint32_t ExtendBatchCrc(uint32_t batch_crc, uint32_t block_crc);

// What a block on the disk is to the segment in which it was found. A crash can leave the first
// three kinds, but not the others.
enum class BlockKind : uint8_t {
  kNew,     // of this segment, at the place that it names
  kOld,     // at the place that it names, but from an earlier use of the file
  kZero,    // never written
  kBad,     // checksum or contents wrong
  kStray,   // valid, but belongs to another place: a misdirected write
  kAbsent,  // the file ends before it
};

struct DecodedBlock {
  BlockKind kind = BlockKind::kBad;
  // The other fields are set only for kNew.
  uint32_t crc = 0;
  uint32_t part = 0;   // which block of its batch, from 0
  uint32_t parts = 0;  // blocks in its batch
  uint64_t sequence = 0;
  uint64_t watermark = 0;
  std::string_view payload;  // points into the input
};
// Decodes one block, which may be any bytes. It was found as block `number` of the segment
// with `epoch`.
DecodedBlock DecodeBlock(std::string_view bytes, uint64_t epoch, Incarnation incarnation,
                         uint32_t number);

// The segment for which a block was written.
struct BlockOwner {
  Incarnation incarnation;
  uint64_t epoch = 0;
};
// Returns the owner of a valid block, wherever it was found. Returns nothing if it is not valid.
std::optional<BlockOwner> OwnerOfBlock(std::string_view bytes);

}  // namespace jfs::log

#endif  // CORE_LOG_BLOCK_H_
