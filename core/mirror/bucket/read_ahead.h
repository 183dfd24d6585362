#ifndef CORE_MIRROR_BUCKET_READ_AHEAD_H_
#define CORE_MIRROR_BUCKET_READ_AHEAD_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"

#include "core/mirror/chunk_reader.h"
#include "core/mirror/object_io.h"

namespace jfs::mirror {

// Reads whole objects, several at once, and gives them out in their order.
class ReadAhead {
 public:
  void Push(std::string name) { reads_.push_back({std::move(name)}); }
  size_t size() const { return reads_.size(); }

  // These two work as in ChunkReader. That an object is missing shows only in front().
  std::optional<ChunkReader::Read> NextRead();
  absl::Status Add(uint64_t tag, const ObjectOutcome& outcome);

  // Returns the outcome for the oldest name, or null if it has not come. It is valid until Pop.
  const ObjectOutcome* front() const;
  void Pop();

 private:
  struct Pending {
    std::string name;
    bool sent = false;
    std::optional<ObjectOutcome> outcome;
  };

  std::deque<Pending> reads_;
  uint64_t popped_ = 0;  // the tag of the first one
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_READ_AHEAD_H_
