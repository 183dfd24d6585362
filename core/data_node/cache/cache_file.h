#ifndef CORE_DATA_NODE_CACHE_CACHE_FILE_H_
#define CORE_DATA_NODE_CACHE_CACHE_FILE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/disk.h"
#include "core/blocks/object_format.h"
#include "core/ns/api/request.h"

namespace jfs::blocks {

// Identifies the bytes of an object. Size and checksum are part of it because they come from
// clients: a forged token cannot touch what other readers get.
struct CacheKey {
  uint64_t volume = 0;  // its tag
  ns::BlockId block = 0;
  uint64_t stamp = 0;
  uint64_t bytes = 0;  // of the block
  uint32_t crc32c = 0;
  friend auto operator<=>(const CacheKey&, const CacheKey&) = default;
};

// Larger objects are not cached.
inline constexpr uint64_t kMaxCachedBytes = uint64_t{16} << 30;

// In the order of eviction. The numbers are stored.
enum class CacheTier : uint8_t { kProbation = 0, kProtected = 1, kPinned = 2 };

// A sparse local copy of an object, which is filled page by page. It is never synced: every read
// verifies what it returns. docs/internals/formats/objects.md has the format.
//
// All ranges are in bytes of the block. Errors are those of File, unless a comment says more. Any
// number of threads may use a file, each through its own object.
class CacheFile {
 public:
  static constexpr char kFolder[] = "cache";
  static std::string NameOf(const CacheKey& key);
  // Returns nothing unless NameOf makes such a name. `name` is without the folder.
  static std::optional<CacheKey> KeyOf(std::string_view name);

  // `page_bytes` is a multiple of kChunkBytes. A file from another page size has no valid page.
  CacheFile(std::unique_ptr<File> file, const CacheKey& key, uint64_t page_bytes);

  // Hints for eviction, which have no checksum.
  struct Label {
    ns::InodeId file_id = 0;
    CacheTier tier = CacheTier::kProbation;
  };
  absl::Status WriteLabel(const Label& label);
  // Sets *pages to those that were written. They are not verified.
  absl::StatusOr<Label> Scan(std::vector<bool>* pages) const;

  // Writes whole pages from `begin` on; the last one of the block may be shorter. `data` is empty
  // if the file has it already.
  absl::Status WritePages(uint64_t begin, std::string_view data, std::string_view sums);
  // Cuts off what a replica had after the end of this format.
  absl::Status Trim();
  // Appends the whole chunks [begin, end) to *out. NotFound if a page was not written, and DataLoss
  // if one is corrupt. After an error *out is as before.
  absl::Status Read(uint64_t begin, uint64_t end, Chunks* out) const;

 private:
  uint64_t label_offset() const { return key_.bytes + ChunksOf(key_.bytes) * kSumBytes; }
  uint64_t TagOffset(uint64_t page) const;
  // Returns the tags of the pages that have these checksums, from `first_page` on.
  std::string TagsOf(uint64_t first_page, std::string_view sums) const;
  // Returns zeros for what is beyond the end of the file.
  absl::StatusOr<std::string> ReadPadded(uint64_t offset, uint64_t bytes) const;
  absl::Status Write(uint64_t offset, std::string_view bytes);

  std::unique_ptr<File> file_;
  CacheKey key_;
  uint64_t page_bytes_;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_CACHE_CACHE_FILE_H_
