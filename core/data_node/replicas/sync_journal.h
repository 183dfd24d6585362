#ifndef CORE_DATA_NODE_REPLICAS_SYNC_JOURNAL_H_
#define CORE_DATA_NODE_REPLICAS_SYNC_JOURNAL_H_

#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/disk.h"
#include "core/blocks/object_format.h"

namespace jfs::blocks {

// Makes the newest chunks of a replica durable with one sync, where its own two files would need
// one each. A record is a copy of those chunks and their checksums. Most records overwrite zeros or
// older records, so the file system need not commit metadata for them.
// docs/internals/formats/objects.md has the format. For one thread.
class SyncJournal {
 public:
  // What the intact records of a file say together.
  struct Contents {
    uint64_t offset = 0;  // in the block; the beginning of a chunk
    Chunks chunks;        // not verified
  };
  // Ignores the records of other generation stamps, and all after a torn or outdated one.
  static absl::StatusOr<Contents> Read(const File& file, uint64_t generation_stamp);
  static Contents Parse(std::string_view file, uint64_t generation_stamp);

  // `file` is empty, has a durable name, and will grow to `capacity` bytes at most.
  SyncJournal(std::unique_ptr<File> file, uint64_t capacity)
      : file_(std::move(file)), capacity_(capacity) {}

  // Returns whether writing so many bytes twice is cheaper than a second sync.
  static bool Suits(uint64_t bytes, uint64_t capacity) { return bytes <= capacity / 4; }
  bool HasRoomFor(uint64_t bytes) const;
  // Adds whole chunks durably; the last one may be shorter. They begin with the chunk in which the
  // record before has ended. After an error, the journal must not be used again.
  absl::Status Append(uint64_t generation_stamp, uint64_t offset, const Chunks& chunks);
  // Lets new records overwrite the old ones. REQUIRES: their bytes are durable in the replica.
  void Rewind() { position_ = 0; }

 private:
  std::unique_ptr<File> file_;
  uint64_t capacity_;
  uint64_t position_ = 0, size_ = 0;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_REPLICAS_SYNC_JOURNAL_H_
