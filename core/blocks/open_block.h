#ifndef CORE_BLOCKS_OPEN_BLOCK_H_
#define CORE_BLOCKS_OPEN_BLOCK_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/blocks/object_format.h"
#include "core/blocks/packet.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"

// A block that is being written, as a data server has it. Its bytes are in a local file until they
// are in an object of the block store. The file only grows. For an append, it begins near the end
// of what is stored.
namespace jfs::blocks {

struct OpenBlock {
  ns::InodeId file_id = 0;
  ns::BlockId id = 0;
  uint64_t generation_stamp = 0;
  uint32_t volume = 0;  // the number of the one that gets the object
  uint64_t bytes = 0;   // of the prefix and the local file together
  // Checksums: of all these bytes, and of those after the last whole chunk.
  uint32_t crc32c = 0;
  uint32_t chunk_crc32c = 0;
  // Checksum of the checksums of all whole chunks in the local file.
  uint32_t sums_crc32c = 0;
  // Where the next sync leaves its mark (local_block.h).
  bool second_mark_next = false;
  // Bytes that were synced are missing or changed. Another server may have all of them.
  bool corrupt = false;
  // What its first writer has chosen, for the checksum of the file. The local files do not use it.
  SumFormat format = {};
  Prefix prefix = {};  // which only the store has

  uint64_t local_bytes() const { return bytes - prefix.bytes; }
  // Leaves the first `start` bytes of an empty block to the store. Until EndCopy, `crc32c` covers
  // only the bytes after them.
  void BeginCopy(uint64_t start) { bytes = prefix.bytes = start; }
  // Takes the CRC-32C that all `bytes` have, and derives that of the prefix from it.
  void EndCopy(uint32_t whole_crc32c);
  friend bool operator==(const OpenBlock&, const OpenBlock&) = default;
};

// What a packet adds to a block.
struct Addition {
  std::string_view data;  // the part of the packet that the block does not have yet
  uint64_t first_chunk = 0;
  // The new checksums of the chunk `first_chunk` and all after it, each with 4 bytes, big-endian.
  std::string sums;
};

enum class PacketError : uint8_t {
  kNone,
  kWrongSums,
  kGap,       // it begins after the end of the block
  kTooLarge,  // no block may have so many bytes
};

// Adds what is new in a packet to the block, and says in *addition what is to be written. Bytes
// that the block has already are left out: after an interruption, writers send some bytes again.
// After an error nothing has changed.
PacketError AddPacket(const SumFormat& format, const Packet& packet, OpenBlock* block,
                      Addition* addition);

// Returns the footer of the object that stores the block now.
Footer FooterOf(const OpenBlock& block, uint64_t stamp);

// Why a writer connects to a data server.
enum class WriteStage : uint8_t {
  kCreate,             // for a new block
  kAppend,             // for a block that is closed, or will be
  kStreamingRecovery,  // to go on after its connection broke
  kCloseRecovery,      // the same, when only the end of the block was not acknowledged
  kTransfer,           // another server sends its replica, so that this one can join the pipeline
};

struct WriteRequest {
  WriteStage stage = WriteStage::kCreate;
  ns::BlockId block = 0;
  uint64_t generation_stamp = 0;      // that the writer knows
  uint64_t new_generation_stamp = 0;  // that the block is to get; 0: the same
  // How many bytes the writer knows to be acknowledged, and how many it has sent.
  uint64_t min_bytes = 0;
  uint64_t max_bytes = 0;
  // Only for kTransfer: the offset of the first packet. Unless that is 0, the CRC-32C of the block
  // from its first byte to the end of the last packet.
  uint64_t start = 0;
  uint32_t crc32c = 0;
};

struct WritePlan {
  enum class Kind : uint8_t {
    kRefuse,
    kStart,     // with a new, empty block
    kCopy,      // after the first min_bytes bytes of the stored object
    kContinue,  // with the block that this server has
    kFinish,    // the same, but the writer sends nothing more
    kConfirm,   // there is nothing to do: everything is stored
    kSkip,      // the transfer is needless: this server has been in the pipeline, and has the bytes
  };
  Kind kind = Kind::kRefuse;
  uint64_t generation_stamp = 0;  // of the block from now on
  std::string reason;             // for kRefuse
};

// Decides how a writer begins. `replica` is what this server has of the block, or null. `known` is
// what the masters say of the block, or null if there was no reason to ask them.
WritePlan PlanWrite(const WriteRequest& request, const OpenBlock* replica,
                    const ns::BlockState* known);

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_OPEN_BLOCK_H_
