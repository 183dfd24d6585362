#ifndef CORE_DATA_NODE_STORE_STORED_OBJECT_H_
#define CORE_DATA_NODE_STORE_STORED_OBJECT_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/env.h"
#include "core/data_node/cache/cache_disk.h"
#include "core/data_node/store/volume.h"

namespace jfs::blocks {

class SharedSums;

// The object with one extent of a block. Offsets count from the start of the extent. Errors are
// those of ObjectStore, but DataLoss means that the object is corrupt, and its message says how.
// Any thread may call any function.
struct StoredObject {
  Volume* volume = nullptr;
  ns::BlockId block = 0;
  ns::Extent extent;

  std::string name() const { return volume->NameOf({block, extent.stamp}); }
  CacheKey key() const;

  // Replaces *out by the whole chunks [begin, end), which are not verified. That takes up to three
  // requests, which run concurrently on threads of `env`, unless that is null. The checksums come
  // from `shared`, unless that is null.
  absl::Status ReadChunks(Env* env, uint64_t begin, uint64_t end, Chunks* out,
                          SharedSums* shared = nullptr) const;
  // Reads the checksums of the first `chunks` chunks.
  absl::Status ReadSums(uint64_t chunks, std::string* sums) const;
  // Compares the size of the object with `extent`.
  absl::Status VerifySize() const;
  // Compares the footer with `extent`. The checksums of an intact object in the wrong place fit its
  // bytes, so only this tells.
  absl::StatusOr<Footer> VerifyFooter() const;
  // Does so for a footer that the caller has read. It needs no `volume`.
  absl::StatusOr<Footer> MatchFooter(std::string_view bytes) const;
  // Reads and verifies the footer and all checksums, with one request.
  absl::StatusOr<Footer> ReadTrailer(std::string* sums) const;
};

// The checksums of the whole chunks [begin, end) of an object. One request fetches them for several
// reads. Those of a whole object are verified. Any thread may call any function.
class SharedSums {
 public:
  SharedSums(Env* env, uint64_t begin, uint64_t end)
      : env_(env), begin_(begin), end_(end), monitor_(env->NewMonitor()) {}

  // Returns whether it has the checksums of this range, or may still get them.
  bool Covers(uint64_t begin, uint64_t end) const;
  bool IsInFlight() const;
  // Fills all of *sums from the chunk at `begin` on. The first call asks the store.
  absl::Status Read(const StoredObject& stored, uint64_t begin, std::string* sums);

 private:
  Env* const env_;
  const uint64_t begin_, end_;
  const std::unique_ptr<Monitor> monitor_;  // guards all below
  bool requested_ = false;
  std::optional<absl::StatusOr<std::string>> sums_;  // constant once it is set
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_STORE_STORED_OBJECT_H_
