#ifndef CORE_BLOCKS_LOCAL_BLOCK_H_
#define CORE_BLOCKS_LOCAL_BLOCK_H_

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/planted_bug.h"
#include "core/blocks/open_block.h"

// The two local files of an open block. One has its bytes. The other one says which block it is,
// what was synced, and then has the checksum of each chunk. docs/internals/formats/objects.md
// describes them.
namespace jfs::blocks {

// The part of the header that says which block it is, and the whole header.
inline constexpr uint64_t kLocalIdBytes = 40;
inline constexpr uint64_t kSyncMarkBytes = 16;
inline constexpr uint64_t kLocalHeaderBytes = kLocalIdBytes + 2 * kSyncMarkBytes;

// A replica with a prefix describes it in so many more bytes.
inline constexpr uint64_t kLocalPrefixBytes = 8;
constexpr uint64_t LocalHeaderBytes(uint64_t prefix_bytes) {
  return kLocalHeaderBytes + (prefix_bytes > 0 ? kLocalPrefixBytes : 0);
}

// Returns the first kLocalIdBytes bytes of the header.
std::string EncodeLocalId(const OpenBlock& block);
// Returns what follows the marks, which is nothing without a prefix. The id covers it.
std::string EncodeLocalPrefix(const Prefix& prefix);

// Says how many bytes were synced, and has the checksum of those after the last whole chunk.
//
// A later write changes the checksum of that chunk in its place. If the power fails, the disk may
// have the new checksum without the new bytes. Then only this mark proves that the synced bytes are
// right. There are two places for marks, used in turns, so that the mark of the last sync stays
// until the next sync is done.
std::string EncodeSyncMark(const OpenBlock& block);
// Returns where in the file the next mark belongs.
uint64_t SyncMarkOffset(const OpenBlock& block);

// Returns the checksum of the bytes after the last whole chunk, without data. After a loss of power
// the file can have one that belongs to lost bytes. So whoever goes on with a block that was found
// must first write this one.
Addition LastSumOf(const OpenBlock& block);

// Finds out, after a restart, how many bytes of an open block are whole. All bytes that were
// acknowledged are among them. After a loss of power, all bytes that were synced.
class LocalBlockCheck {
 public:
  // `header` is the beginning of the file. Returns nothing if it does not say which block it is.
  static std::optional<LocalBlockCheck> Begin(std::string_view header, PlantedBugs bugs = {});

  // Takes the next chunk and its checksum, both from the files. The last chunk may be shorter than
  // the others, and may have bytes after its end. Returns false if the block ends here. Then no
  // more chunks may be added.
  bool Add(std::string_view chunk, uint32_t sum);

  // Returns the block, which has the chunks that were added. Call it after the last one.
  OpenBlock block() const;

 private:
  struct SyncMark {
    uint64_t bytes = 0;
    uint32_t chunk_crc32c = 0;
  };

  LocalBlockCheck() = default;

  OpenBlock block_;
  std::array<SyncMark, 2> marks_;
};

// Returns false if even a corrupt header shows that its replica is not that of an append.
bool MayHavePrefix(std::string_view header);

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_LOCAL_BLOCK_H_
