#ifndef CORE_BLOCKS_BLOCK_READER_H_
#define CORE_BLOCKS_BLOCK_READER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/block_token.h"
#include "core/blocks/context.h"
#include "core/blocks/readahead.h"
#include "core/blocks/stored_object.h"

namespace jfs::blocks {

// Returns how many bytes of an open block a reader may see: at least all that were acknowledged
// when it got `generation_stamp` and `known_bytes` from the masters. NotFound if there are none.
// Unavailable if this server cannot know, because it has restarted.
absl::StatusOr<uint64_t> VisibleLength(const Context& context, ns::BlockId block,
                                       uint64_t generation_stamp, uint64_t known_bytes);

// Reads a block with its checksums, from the block store or from a replica. For one thread. The
// context must outlive it.
//
// An append replaces the object of a block, and garbage collection deletes the old one. A reader
// that misses its object asks the masters, and goes on with the new one. If they know no other, its
// error says that the object "is missing from" its store. Missing objects, and those that are
// "corrupt", become suspects.
class BlockReader {
 public:
  // Finds at least `wanted_bytes` of a block for a client, if this server can. NotFound if there
  // are none.
  static absl::StatusOr<BlockReader> Open(const Context& context, const BlockToken& token,
                                          ns::BlockId block, uint64_t generation_stamp,
                                          uint64_t wanted_bytes);
  // Reads what is stored of a block. REQUIRES: it has an object.
  static absl::StatusOr<BlockReader> OfStored(const Context& context, const ns::BlockState& known);
  // Reads a whole object, past the cache, and without suspecting it. NotFound if it is missing.
  BlockReader(Volume* volume, ns::BlockId block, const ns::Object& object);
  explicit BlockReader(Replica replica);

  // Returns how many bytes may be read. The object can have more, which a truncation has removed.
  uint64_t bytes() const { return bytes_; }
  // As Readahead::Expect.
  void Expect(uint64_t begin, uint64_t end, bool certain);
  // Returns the checksum of the first `bytes` bytes. REQUIRES: bytes <= bytes().
  absl::StatusOr<uint32_t> Crc32cOf(uint64_t bytes);
  // Returns the checksums that a writer with this format has had for the first `bytes` bytes, which
  // it has to read. REQUIRES: bytes <= bytes(), and the type is not kNone.
  absl::StatusOr<std::string> ComputeSums(uint64_t bytes, SumType type, uint64_t chunk_bytes);
  // Returns OpenBlock::format. For an object, that takes a request to the store.
  absl::StatusOr<SumFormat> FindFormat();

  // Bytes of a block, and one checksum for each chunk that has begun. Both are valid until the next
  // call.
  struct Piece {
    std::string_view data, sums;
    bool verified = false;  // so Verify is needless
  };
  // Reads the bytes [begin, end). `begin` must be the beginning of a chunk. If `end` is inside a
  // chunk, its checksum covers only the bytes before `end`. The checksums of whole chunks are those
  // of the writer, and are not compared with the data. DataLoss if the block is corrupt, as far as
  // that was noticed. REQUIRES: begin < end <= bytes().
  absl::Status Read(uint64_t begin, uint64_t end, Piece* piece);
  // Reads only the checksums of the first `bytes` bytes. REQUIRES: bytes <= bytes().
  absl::Status ReadSums(uint64_t bytes, std::string* sums);
  // Checks size and footer of the object in the store. Later reads bypass the cache, so they show
  // the present state of the store, which fsck relies on.
  absl::Status Recheck();
  // Brings the bytes [begin, end) of a stored block into the cache, or evicts the block. They do
  // nothing if the store is not cached. FailedPrecondition if the storage policy forbids it.
  absl::Status Preload(uint64_t begin, uint64_t end);
  absl::Status Evict();
  // Compares the data of a piece with its checksums.
  absl::Status Verify(uint64_t begin, const Piece& piece) const;

  // The object that is being read: a server can send one in a local file without copying it. The
  // volume is null for a replica.
  const Volume* volume() const { return stored_.volume; }
  std::string object_name() const { return stored_.name(); }
  const ns::Object& object() const { return stored_.object; }

 private:
  // Calls `read`, and again if the block has another object by now, with `wanted_bytes` at least.
  template <typename Reading>
  absl::Status Follow(uint64_t wanted_bytes, const Reading& read);
  absl::Status ReadChunks(uint64_t begin, uint64_t end);
  // Begins to read stored_ through the cache, if its store has one.
  void OpenCache();
  absl::Status Corrupt(std::string_view how) const;

  const Context* context_ = nullptr;  // only for the stored blocks of clients
  ns::InodeId file_id_ = 0;
  ns::StoragePolicy policy_ = ns::StoragePolicy::kNone;
  StoredObject stored_;  // of a replica: only its id, its bytes and their checksum
  std::optional<Replica> replica_;
  std::unique_ptr<Readahead> readahead_;  // null: the store is read directly
  uint64_t bytes_ = 0;
  uint64_t expected_end_ = 0;
  Chunks chunks_;
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_BLOCK_READER_H_
