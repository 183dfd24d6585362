#ifndef CLI_USAGE_USAGE_TALLY_H_
#define CLI_USAGE_USAGE_TALLY_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"

namespace jfs::cli {

struct FileUsage {
  uint64_t files = 0, bytes = 0;

  void operator+=(const FileUsage& other) {
    files += other.files;
    bytes += other.bytes;
  }
  friend auto operator<=>(const FileUsage&, const FileUsage&) = default;
};

// Sums up the files of a tree in several ways. Its memory grows only with the number of owners and
// of the top's subdirectories.
class UsageTally {
 public:
  static constexpr uint64_t kSmallFileBytes = 1 << 20;  // small files have fewer

  // Where files are.
  struct Place {
    std::string top;  // the subdirectory of the tree's top that has them, or the top itself
    bool in_trash = false;
  };
  struct File {
    std::string_view owner;
    uint64_t bytes = 0;
    WallMillis modified;
  };
  using Rows = std::vector<std::pair<std::string, FileUsage>>;

  // Ages count from `now`. The rankings have up to `most_rows` rows.
  UsageTally(WallMillis now, size_t most_rows) : now_(now), most_rows_(most_rows) {}

  // Also adds a small file to *small, which belongs to its directory.
  void AddFile(const Place& place, const File& file, FileUsage* small);
  // Call it once for each directory, after its own files.
  void AddDirectory(const std::string& path, const FileUsage& small);

  const FileUsage& total() const { return total_; }
  const FileUsage& trash() const { return trash_; }
  uint64_t directories() const { return directories_; }
  // The largest come first. A last row "(others)" has the rest.
  Rows ByDirectory() const { return Rank(by_directory_); }
  Rows ByOwner() const { return Rank(by_owner_); }
  Rows ByAge() const;
  Rows BySize() const;
  // Returns the directories with the most small files directly in them.
  Rows MostSmallFiles() const;

 private:
  static constexpr size_t kClasses = 5;
  using ByName = std::map<std::string, FileUsage, std::less<>>;

  Rows Rank(const ByName& all) const;

  const WallMillis now_;
  const size_t most_rows_;
  FileUsage total_, trash_;
  uint64_t directories_ = 0;
  ByName by_directory_, by_owner_;
  std::array<FileUsage, kClasses> by_age_, by_size_;
  std::set<std::pair<FileUsage, std::string>> most_small_;
};

}  // namespace jfs::cli

#endif  // CLI_USAGE_USAGE_TALLY_H_
