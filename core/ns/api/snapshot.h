#ifndef CORE_NS_API_SNAPSHOT_H_
#define CORE_NS_API_SNAPSHOT_H_

#include <cstdint>
#include <string>
#include <vector>

namespace jfs::ns {

// The value types of HDFS snapshots, which are unrelated to Raft snapshots.
//
// Creating a snapshot copies nothing. Before a row is changed or deleted, its old value is saved
// together with the set of snapshots that can still read it, and it is dropped when the last of
// them is deleted. See docs/internals/decisions/0032-snapshots.md for the alternatives.

// Numbers the snapshots of a cluster in order of creation, from 1. 0 is the live tree. Clients see
// the id minus one.
using SnapshotId = uint64_t;

// The snapshots of one snapshottable directory with ids in [first, last]. Some may have been
// deleted.
struct SnapshotRange {
  uint64_t root = 0;  // inode id
  SnapshotId first = 0, last = 0;

  static void Fields(auto& a, auto& self) { a(self.root, self.first, self.last); }
  friend auto operator<=>(const SnapshotRange&, const SnapshotRange&) = default;
};

// A set of snapshots, such as those that contain an inode or need a saved row. The ranges are
// sorted and do not overlap.
using SnapshotSet = std::vector<SnapshotRange>;

// The snapshot fields of an inode. They are all zero until a change of the inode affects a
// snapshot.
struct SnapshotTrace {
  // An inode is normally in the snapshots of its ancestors that were created after it. A rename can
  // break that rule, and then sets these: of the snapshots with an id below `moved`, exactly those
  // in `snapshot_set` contain the inode.
  SnapshotId moved = 0;
  SnapshotSet snapshot_set = {};
  // Changes when a directory's entries or an inode's extended attributes change, or a file is
  // truncated. A snapshot diff compares it instead of reading those rows. Only equality has a
  // meaning.
  uint64_t digest = 0;

  // Rows leave it out if it is all zero, so that is no valid encoding.
  static void Fields(auto& a, auto& self) {
    a(self.moved, self.snapshot_set, self.digest);
    a.Require(self != SnapshotTrace());
  }
  friend bool operator==(const SnapshotTrace&, const SnapshotTrace&) = default;
};

// The inodes and bytes that only snapshots retain. Arithmetic is modulo 2^64.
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

// The snapshot totals of one directory, or of a subtree.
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
  uint32_t keep = 0;           // how many scheduled snapshots are retained

  static void Fields(auto& a, auto& self) { a(self.every_seconds, self.keep); }
  friend bool operator==(const SnapshotSchedule&, const SnapshotSchedule&) = default;
};

// One entry of a snapshot diff report, from the earlier snapshot to the later one. Paths are
// relative to the directory that is compared.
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
