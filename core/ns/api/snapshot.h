#ifndef CORE_NS_API_SNAPSHOT_H_
#define CORE_NS_API_SNAPSHOT_H_

#include <cstdint>
#include <string>
#include <vector>

namespace jfs::ns {

// The value types of HDFS's snapshots (docs/internals/decisions/0032-snapshots.md). They have
// nothing to do with Raft's snapshots.

// Counts the snapshots of a cluster from 1. Clients see it reduced by one. 0 is the live tree.
using SnapshotId = uint64_t;

// The snapshots of one directory with ids in [first, last], as far as they still exist.
struct SnapshotRange {
  uint64_t root = 0;  // inode id
  SnapshotId first = 0, last = 0;

  static void Fields(auto& a, auto& self) { a(self.root, self.first, self.last); }
  friend auto operator<=>(const SnapshotRange&, const SnapshotRange&) = default;
};

// The snapshots that contain an inode, or need a row. Sorted, and without overlaps.
using SnapshotSet = std::vector<SnapshotRange>;

// What an inode records for snapshots. All zero unless a snapshot was involved in a change of it.
struct SnapshotTrace {
  // Of the snapshots before `moved`, exactly `snapshot_set` contain the inode, wherever it is now.
  SnapshotId moved = 0;
  SnapshotSet snapshot_set = {};
  // Changes with what a diff could otherwise only find in other rows: the entries of a directory,
  // extended attributes, and truncations. Only differences between two values have a meaning.
  uint64_t digest = 0;

  // Rows leave it out if it is all zero, so that is no valid encoding.
  static void Fields(auto& a, auto& self) {
    a(self.moved, self.snapshot_set, self.digest);
    a.Require(self != SnapshotTrace());
  }
  friend bool operator==(const SnapshotTrace&, const SnapshotTrace&) = default;
};

// What exists only in snapshots. Arithmetic is modulo 2^64.
struct SnapshotUsage {
  uint64_t directories = 0, files = 0;
  uint64_t bytes = 0;  // of objects in the block store
  uint64_t space = 0;  // bytes times replication

  // `sign` is 1 or -1.
  void Add(const SnapshotUsage& other, int sign = 1) {
    const auto factor = static_cast<uint64_t>(int64_t{sign});
    directories += factor * other.directories;
    files += factor * other.files;
    bytes += factor * other.bytes;
    space += factor * other.space;
  }
  uint64_t names() const { return directories + files; }

  static void Fields(auto& a, auto& self) {
    a(self.directories, self.files, self.bytes, self.space);
  }
  friend bool operator==(const SnapshotUsage&, const SnapshotUsage&) = default;
};

// Of one directory, or summed over a tree.
struct SnapshotCounts {
  uint64_t roots = 0;  // snapshottable directories
  uint64_t snapshots = 0;
  SnapshotUsage usage = {};

  void Add(const SnapshotCounts& other, int sign = 1) {
    roots += static_cast<uint64_t>(int64_t{sign}) * other.roots;
    snapshots += static_cast<uint64_t>(int64_t{sign}) * other.snapshots;
    usage.Add(other.usage, sign);
  }

  // Rows leave it out if it is all zero, so that is no valid encoding.
  static void Fields(auto& a, auto& self) {
    a(self.roots, self.snapshots, self.usage);
    a.Require(self != SnapshotCounts());
  }
  friend bool operator==(const SnapshotCounts&, const SnapshotCounts&) = default;
};

struct SnapshotSchedule {
  uint32_t every_seconds = 0;  // 0: there is no schedule
  uint32_t keep = 0;           // how many of its snapshots stay

  static void Fields(auto& a, auto& self) { a(self.every_seconds, self.keep); }
  friend bool operator==(const SnapshotSchedule&, const SnapshotSchedule&) = default;
};

// One line of a diff, from the earlier snapshot to the later one. Paths are relative.
struct SnapshotChange {
  enum class Kind : uint8_t { kModified, kCreated, kDeleted, kRenamed };

  uint64_t modified = 0;  // id of the inode itself for kModified, and otherwise of its directory
  Kind kind = Kind::kModified;
  std::string path;         // with the names that its directories had in the earlier snapshot
  std::string target = {};  // for kRenamed: the path in the later one
  uint64_t inode = 0;
  bool directory = false;

  friend auto operator<=>(const SnapshotChange&, const SnapshotChange&) = default;
};

}  // namespace jfs::ns

#endif  // CORE_NS_API_SNAPSHOT_H_
