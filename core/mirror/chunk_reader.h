#ifndef CORE_MIRROR_CHUNK_READER_H_
#define CORE_MIRROR_CHUNK_READER_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/mirror/io.h"
#include "core/mirror/loader.h"

namespace jfs::mirror {

// The part of a loader that depends on the kind of store. It reads the rows below the journal and
// then the journal, from a cursor on, and cuts them into chunks.
class ChunkReader {
 public:
  struct Read {
    uint64_t tag = 0;
    StoreRequest request;
  };

  virtual ~ChunkReader() = default;

  // Returns another read to make, or nothing if enough is read ahead. Answer each with Add, in any
  // order.
  virtual std::optional<Read> NextRead() = 0;
  // Returns Unavailable if the read has failed; NextRead will return it again. NotFound and
  // DataLoss name what is missing or wrong.
  virtual absl::Status Add(uint64_t tag, const StoreOutcome& outcome) = 0;
  // Returns the next complete chunk, if there is one. Errors are as for Add, but final.
  virtual absl::StatusOr<std::optional<Chunk>> Take() = 0;

  virtual bool in_journal() const = 0;
  // Once all chunks are taken, returns the cursor after the last one.
  virtual std::optional<std::string> end() const = 0;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_CHUNK_READER_H_
