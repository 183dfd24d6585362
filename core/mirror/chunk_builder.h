#ifndef CORE_MIRROR_CHUNK_BUILDER_H_
#define CORE_MIRROR_CHUNK_BUILDER_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>

#include "core/mirror/loader.h"

namespace jfs::mirror {

// Cuts a sequence of rows into chunks of limited size. Each chunk begins where the previous one
// ends.
class ChunkBuilder {
 public:
  ChunkBuilder(const LoadLimits& limits, std::string from)
      : max_bytes_(limits.chunk_bytes), max_rows_(limits.chunk_rows), from_(std::move(from)) {}

  // Returns whether the current chunk must end before `row`. A chunk has at least one row, of any
  // size.
  bool Full(const LoadedRow& row) const;
  void Add(LoadedRow row);
  // Ends the current chunk at `cursor`. Does nothing if it has no rows and began there.
  void Close(std::string cursor);

  // Returns the number of ended chunks that were not taken yet.
  size_t ready() const { return ready_.size(); }
  std::optional<Chunk> Take();

 private:
  const uint64_t max_bytes_;
  const uint32_t max_rows_;
  std::string from_;
  std::vector<LoadedRow> rows_;
  uint64_t bytes_ = 0;
  std::deque<Chunk> ready_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_CHUNK_BUILDER_H_
