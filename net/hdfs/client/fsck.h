#ifndef NET_HDFS_CLIENT_FSCK_H_
#define NET_HDFS_CLIENT_FSCK_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "net/hdfs/client/block_check.h"
#include "net/hdfs/client/file_system.h"

// Finds the files whose contents are missing or corrupt, for `nameraft fsck` and `hdfs fsck`. The
// report has HDFS's format as far as that applies (docs/reference/jindo-fs.md).
namespace jfs::client {

struct FsckFinding {
  std::string path;
  std::string kind;  // missing, corrupt, unchecked, open, unstored or forced_recovery
  std::string detail = {};
  std::vector<std::string> objects = {};  // of a bad block; a marked one comes first
};

struct FsckOptions {
  // The faults that the masters know are always reported, but only superusers can list them. For
  // other users, kKnown is kObjects.
  enum class Depth : uint8_t {
    kKnown,
    kObjects,  // data servers also read the footer and the checksums of each object
    kBytes,    // all bytes are read too
  };
  Depth depth = Depth::kKnown;
  bool files = false;           // a line for each file and directory
  bool blocks = false;          // with `files`: a line for each block
  bool locations = false;       // with `blocks`: the data servers at which it is read
  bool open_files = false;      // a line for each file that is being written
  bool list_corrupt = false;    // nothing but a line for each bad block, and their number
  bool snapshots = false;       // also the files in each snapshot
  size_t parallel = 4;          // blocks that are checked at once
  std::string incomplete = {};  // a sentence that says why the result cannot be kHealthy

  // Gets the report, line by line. Returns false if nobody reads it any more.
  std::function<bool(std::string_view line)> print;
  // Gets a summary of what is done, at least once a second while the masters answer. Returns false
  // to cancel.
  std::function<bool(const std::function<std::string()>& describe)> progress;
  // Optional, for programs: the same report as data. The totals come last.
  std::function<void(const FsckFinding& finding)> on_finding;
  std::function<void(const char* name, uint64_t value)> on_total;
  // For tests: replaces the BlockChecker. Several threads call it.
  std::function<BlockHealth(const LocatedBlock&)> check_block;
};

// The numbers are exit codes.
enum class FsckResult : uint8_t {
  kHealthy = 0,
  kCorrupt = 1,  // an object is missing or corrupt
  kFailed = 2,   // none is known to be, but something could not be checked
};

// Checks a file, or everything below a directory. It changes no file, not even its access time. In
// memory are one page of each directory on the way down, and up to a million known faults.
FsckResult RunFsck(FileSystem* fs, const std::string& path, const FsckOptions& options);

}  // namespace jfs::client

#endif  // NET_HDFS_CLIENT_FSCK_H_
