#ifndef CORE_DATA_NODE_PIPELINE_BLOCK_READER_H_
#define CORE_DATA_NODE_PIPELINE_BLOCK_READER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/block_token.h"
#include "core/data_node/context/context.h"
#include "core/data_node/pipeline/readahead.h"
#include "core/data_node/store/stored_object.h"

namespace jfs::blocks {

// Returns how many bytes of an open block a reader may see: at least all that were acknowledged
// when it got `generation_stamp` and `known_bytes` from the masters. NotFound if there are none.
// Unavailable if this server cannot know, because it has restarted. Only then it asks the masters.
absl::StatusOr<uint64_t> VisibleLength(const Context& context, ns::BlockId block,
                                       uint64_t generation_stamp, uint64_t known_bytes);

// Reads a block with its checksums, from its extents in the block store and from a replica. For one
// thread. The context must outlive it.
//
// Appends merge extents, and garbage collection deletes the old ones. A reader that misses one asks
// the masters, and goes on with those that the block has now. If they are the same, its error says
// that the object "is missing from" its store. Blocks with missing objects, and with ones that are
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
  // Reads a block as a snapshot has it, which never follows the live block.
  static absl::StatusOr<BlockReader> OfSnapshot(const Context& context, const BlockToken& token,
                                                ns::BlockId block, uint64_t generation_stamp,
                                                uint64_t wanted_bytes);

  // Reads all of an object, past the cache, and without suspecting it. NotFound if it is missing,
  // and for the bytes before its first extent.
  BlockReader(Volume* volume, ns::BlockId block, const ns::Object& object);
  // Reads a replica. Its prefix comes from `stored`, and is NotFound unless that reaches so far.
  static BlockReader OfReplica(Replica replica, BlockReader stored = {nullptr, 0, {}});

  // Returns how many bytes may be read. The object can have more, which a truncation has removed.
  uint64_t bytes() const { return bytes_; }
  ns::InodeId file_id() const { return file_id_; }
  ns::BlockId block() const { return block_; }
  // As Readahead::Expect.
  void Expect(uint64_t begin, uint64_t end, bool certain, StreamingClient* client = nullptr);

  // Returns the checksum of the first `bytes` bytes. For all of an object, that needs no request
  // to the store. REQUIRES: bytes <= bytes().
  absl::StatusOr<uint32_t> Crc32cOf(uint64_t bytes);
  // Returns the MD5 of ReadSums, if the masters know it.
  std::optional<std::string> FindSumsMd5(uint64_t bytes) const;
  // Returns the checksums that a writer with this format has had for the first `bytes` bytes, which
  // it has to read. REQUIRES: bytes <= bytes(), and the type is not kNone.
  absl::StatusOr<std::string> ComputeSums(uint64_t bytes, SumType type, uint64_t chunk_bytes);
  // Returns OpenBlock::format. Unless the masters know it, that takes a request to the store.
  absl::StatusOr<SumFormat> FindFormat();
  // Reads a block that is marked as lost, to learn whether it still is. Call it before a checksum
  // is given out, which would otherwise vouch for bytes that nobody can read.
  absl::Status CheckNotLost();

  // Bytes of a block, and one checksum for each chunk that has begun. Both are valid until the next
  // call.
  struct Piece {
    std::string_view data, sums;
    bool verified = false;  // so Verify has nothing to do
  };
  // Reads the bytes [begin, end). `begin` must be the beginning of a chunk. If `end` is inside a
  // chunk, its checksum covers only the bytes before `end`. The checksums of whole chunks are those
  // of the writer, and are not compared with the data. DataLoss if the block is corrupt, as far as
  // that was noticed. REQUIRES: begin < end <= bytes().
  absl::Status Read(uint64_t begin, uint64_t end, Piece* piece);
  // Reads and verifies the bytes [begin, end) in pieces, and passes each with its offset to
  // `visit`. `begin` is as for Read.
  using Visitor = absl::FunctionRef<absl::Status(uint64_t, std::string_view)>;
  absl::Status Scan(uint64_t begin, uint64_t end, Visitor visit);
  // Reads only the checksums of the first `bytes` bytes. REQUIRES: bytes <= bytes().
  absl::Status ReadSums(uint64_t bytes, std::string* sums);
  // Checks size and footer of the objects in the store.
  absl::Status CheckObjects();
  // Does so for a stored block. Later reads bypass the cache, so they show the present state of the
  // store, which fsck relies on.
  absl::Status Recheck();
  // Brings the bytes [begin, end) of a stored block into the cache, or evicts the block. They do
  // nothing if the store is not cached. FailedPrecondition if the storage policy forbids it.
  absl::Status Preload(uint64_t begin, uint64_t end);
  absl::Status Evict();
  // Returns whether it is a small block that is read through the cache.
  bool IsPrefetchable() const;
  // Returns whether the cache has all of it. REQUIRES: IsPrefetchable().
  bool IsInCache() const;
  // Begins to bring it into the cache, if it is prefetchable and memory is plenty.
  void Prefetch() const;
  // Compares the data of a piece with its checksums.
  absl::Status Verify(uint64_t begin, const Piece& piece) const;

  // An extent, of which the block has the bytes before `end`.
  struct Part {
    StoredObject stored;
    uint64_t end = 0;
    std::unique_ptr<Readahead> readahead = nullptr;  // while it is read through the cache

    uint64_t start() const { return stored.extent.start; }
  };
  // The stored parts, in order: a server can send one in a local file without copying it.
  const std::vector<Part>& parts() const { return parts_; }

 private:
  struct Expected {
    uint64_t begin = 0, end = 0;
    bool certain = false;
    StreamingClient* client = nullptr;
  };

  static absl::StatusOr<BlockReader> OpenReplica(const Context& context, const BlockToken& token,
                                                 Replica replica);
  // Returns whether the parts are read through the cache, and not directly from the store.
  bool cached() const {
    return context_ != nullptr && !rechecked_ && !parts_.empty() &&
           parts_.front().stored.volume->config().cached;
  }
  // Takes the parts from `object`, as far as they are not in the replica.
  void Adopt(Volume* volume, const ns::Object& object);
  bool IsInReplica(uint64_t offset) const {
    return replica_.has_value() && offset >= replica_->block.prefix.bytes;
  }
  // Returns the part with this byte, which errors are then about.
  absl::StatusOr<Part*> Visit(uint64_t offset);
  Readahead* ReadaheadOf(Part* part);
  // Requests the parts after `current` that a reader at `offset` will soon want.
  void PrefetchAfter(Part* current, uint64_t offset);
  // Calls `read`, and again if the block has other extents by now.
  template <typename Reading>
  absl::Status Follow(const Reading& read);
  // These read from `begin` to `end`, or to the end of the part. ReadChunks goes on from there.
  absl::Status ReadReplica(uint64_t begin, uint64_t end, Chunks* out);
  absl::Status ReadPart(uint64_t begin, uint64_t end, Chunks* out);
  absl::Status ReadChunks(uint64_t begin, uint64_t end);
  // Returns the longest prefix of the first `bytes` bytes that is known without reading them.
  absl::StatusOr<Prefix> FindPrefixWithin(uint64_t bytes);
  std::string Describe(uint64_t offset) const;
  void SuspectAt(uint64_t offset) const;
  absl::Status Corrupt(uint64_t offset, std::string_view how) const;

  const Context* context_ = nullptr;  // only for the stored blocks of clients
  ns::InodeId file_id_ = 0;
  ns::StoragePolicy policy_ = ns::StoragePolicy::kNone;
  ns::BlockId block_ = 0;
  ns::Object object_;
  std::vector<Part> parts_;
  std::optional<Replica> replica_;
  bool rechecked_ = false;
  bool in_snapshot_ = false;
  uint64_t bytes_ = 0;
  Expected expected_;
  uint64_t visited_ = 0;  // an offset in the part that was used last
  Chunks chunks_;
};

// Resets `*replica` unless it has the bytes that a snapshot captured of an open file. REQUIRES:
// `capture` came with `master_state`, and was requested after the replica was read.
absl::Status KeepIfItHasCapture(const Context& context, const MasterState& master_state,
                                const ns::Capture& capture, std::optional<Replica>* replica);

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_PIPELINE_BLOCK_READER_H_
