#ifndef CORE_BLOCKS_SUM_FORMAT_H_
#define CORE_BLOCKS_SUM_FORMAT_H_

#include <cstdint>

namespace jfs::blocks {

// How a writer computes its checksums. The numbers are those of HDFS.
enum class SumType : uint8_t { kNone = 0, kCrc32 = 1, kCrc32c = 2 };

struct SumFormat {
  SumType type = SumType::kCrc32c;
  uint32_t chunk_bytes = 512;  // above 0

  // Returns the size of all checksums of `data_bytes` bytes: 4 for each chunk that has begun.
  uint64_t SizeFor(uint32_t data_bytes) const {
    if (type == SumType::kNone) return 0;
    return (uint64_t{data_bytes} + chunk_bytes - 1) / chunk_bytes * 4;
  }
  // Returns whether a block can have this format.
  bool has_sums() const {
    return (type == SumType::kCrc32 || type == SumType::kCrc32c) && chunk_bytes > 0;
  }
  friend bool operator==(const SumFormat&, const SumFormat&) = default;
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_SUM_FORMAT_H_
