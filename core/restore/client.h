#ifndef CORE_RESTORE_CLIENT_H_
#define CORE_RESTORE_CLIENT_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/ns/api/request.h"

// What a restore needs from outside. `nameraft restore` implements it with RPC and threads, and the
// simulator with its own clients.
namespace jfs::restore {

using Change = std::variant<ns::Mkdirs, ns::Rename2, ns::Delete, ns::SetOwner, ns::SetPermission,
                            ns::SetTimes, ns::SetQuota, ns::SetXAttr, ns::SetAcl,
                            ns::ModifyAclEntries, ns::RemoveDefaultAcl, ns::SetStoragePolicy>;

struct Inode {
  ns::InodeId id = 0;
  std::string owner;
  uint64_t children = 0, length = 0;
  bool is_directory = false;
};

struct Zone {
  std::string path, key;  // both empty: there is none
};

// A new file with the contents of an old one.
struct FileCopy {
  std::string path;  // must be missing, and its parent must exist
  // Empty: the cluster's default replication, and at least its default block size.
  std::optional<uint32_t> replication;
  uint64_t block_size = 0;
  std::optional<ns::XAttr> edek;  // is set before the first byte
  ns::InodeId old_id = 0;
  std::vector<ns::Block> blocks;
};

// A superuser's connection to the living cluster, for one thread. A change that has failed may
// still have taken effect.
class Client {
 public:
  virtual ~Client() = default;

  virtual std::string user() const = 0;
  // Deleting a missing path is no error.
  virtual absl::Status Apply(const Change& change) = 0;
  virtual absl::StatusOr<std::optional<Inode>> Find(const std::string& path) = 0;
  virtual absl::StatusOr<std::vector<ns::XAttr>> ListXAttrs(const std::string& path) = 0;
  // Returns the nearest encryption zone at or above a path.
  virtual absl::StatusOr<Zone> FindZone(const std::string& path) = 0;
  // Returns the paths of the directories that have snapshots.
  virtual absl::StatusOr<std::vector<std::string>> ListSnapshotRoots() = 0;
  // Returns what a snapshot has stored of a block that was open, if anything.
  virtual absl::StatusOr<std::optional<ns::Block>> FindCapture(ns::BlockId block) = 0;
  // Returns when the copy is closed and verified. OutOfRange: the cluster's limits for new files
  // refuse its block size or replication, and nothing was created.
  virtual absl::Status Copy(const FileCopy& copy) = 0;
};

struct Counts {
  uint64_t directories = 0, files = 0, bytes = 0;
  uint64_t reshaped_files = 0;  // have got the default replication or block size

  void operator+=(const Counts& other) {
    directories += other.directories;
    files += other.files;
    bytes += other.bytes;
    reshaped_files += other.reshaped_files;
  }
};

// Runs jobs in any order, and possibly in parallel. After the first error, it drops the others.
class Workers {
 public:
  // Returns what it has restored.
  using Job = std::function<absl::StatusOr<Counts>(Client*)>;

  virtual ~Workers() = default;
  // Waits while too many jobs are queued. Returns the first error so far.
  virtual absl::Status Submit(Job job) = 0;
  // Waits until no job is left. Returns the sum of all jobs so far, or the first error.
  virtual absl::StatusOr<Counts> Wait() = 0;
};

}  // namespace jfs::restore

#endif  // CORE_RESTORE_CLIENT_H_
