#include "core/ns/rows/loaded_keys.h"

#include <algorithm>
#include <bit>

#include "core/base/hash.h"
#include "core/base/random.h"

namespace jfs::ns {
namespace {

// Ids are counted up, but deleted files leave gaps.
constexpr uint64_t kBitsForEachFile = 8;
constexpr uint64_t kMostFileBits = uint64_t{1} << 29;  // 64 MiB

}  // namespace

LoadedKeys::LoadedKeys(uint64_t files)
    : files_(std::bit_ceil(std::min(files, kMostFileBits / kBitsForEachFile) * kBitsForEachFile)) {}

bool LoadedKeys::AddKey(std::string_view key) {
  if (key <= last_key_) earlier_series_ = greatest_hash_;
  last_key_.assign(key);
  // The data table of a mirror is sorted by this number.
  const auto hash = static_cast<int64_t>(Hash64(key));
  greatest_hash_ = std::max(greatest_hash_, hash);
  return hash > earlier_series_;
}

bool LoadedKeys::AddFile(InodeId file) {
  // Each lineage counts from the same number.
  const uint64_t bit = (file + Mix64(file >> kLineageShift)) & (files_.size() - 1);
  const bool seen = files_[bit];
  files_[bit] = true;
  return !seen;
}

}  // namespace jfs::ns
