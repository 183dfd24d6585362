#ifndef STORAGE_META_DIRECTORY_H_
#define STORAGE_META_DIRECTORY_H_

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/statusor.h"

#include "core/base/identity.h"
#include "os/posix.h"
#include "os/unique_fd.h"

namespace jfs::storage {

// The directory `namespace.meta-dir`, which has everything that one master keeps on its disk. Only
// one process can hold it. Layout: docs/internals/formats/meta-dir.md.
class MetaDirectory {
 public:
  // The layout this program writes, and the only one it reads.
  static constexpr uint32_t kFormatVersion = 1;

  // Locks `path` for this process, and checks that it belongs to `node`. An empty directory becomes
  // the node's. The directory must exist: if it were created here, a disk that is not mounted would
  // look like an empty one.
  //   NotFound            there is no such directory
  //   PermissionDenied    it cannot be written
  //   FailedPrecondition  it is not a directory, on a read-only file system, of another node, of an
  //                       unknown version, or has other files
  //   Unavailable         another process holds it (its process id is in the message)
  //   DataLoss            the identity file is corrupt
  // With Use::kRun, it also returns FailedPrecondition if a restore into the directory has not
  // finished.
  enum class Use : uint8_t { kRun, kRestore };
  static absl::StatusOr<std::unique_ptr<MetaDirectory>> Open(const std::string& path, NodeId node,
                                                             Use use = Use::kRun);

  // Once the set of masters has changed, a master's number is no longer its place in initial-conf.
  // The directory then keeps it, and Open does not compare `node`. ReadNumber returns NodeId{} if
  // it keeps none. KeepNumber is durable.
  static absl::StatusOr<NodeId> ReadNumber(const std::string& path);
  static absl::StatusOr<NodeId> ReadFirstNumber(const std::string& path);
  absl::Status KeepNumber(NodeId node);
  // The number that the files of the log bear: the one under which the directory was first opened.
  NodeId first_number() const { return first_number_; }
  // Returns whether a master has begun a log in the directory.
  static bool HasLog(const std::string& path);

  // Empties the directory of a stopped master, which may be a mount point, by moving its content
  // into the subdirectory set-aside-SUFFIX. Returns the path of that, or an empty one if there was
  // nothing. If it is interrupted, nothing opens the directory until it is repeated.
  static absl::StatusOr<std::string> SetAside(const std::string& path, const std::string& suffix);

  // A restore begins and ends with these. In between, no master runs on the directory. Both are
  // durable. BeginRestore removes what an unfinished one has left.
  absl::Status BeginRestore();
  absl::Status EndRestore();
  // Returns whether a restore has begun and not ended.
  bool restoring() const { return restoring_; }

  // Returns whether the directory was copied to this place, for example from a backup. Then it may
  // be older than what its master has promised to others. It stays true until AcceptPlace. A copy
  // of the whole disk, block by block, is not noticed.
  bool copied() const { return copied_; }
  absl::Status AcceptPlace();

  // The paths of the parts. These directories exist.
  std::string log_path() const { return os::JoinPath(path_, "log"); }      // core/log over LogDisk
  std::string state_path() const { return os::JoinPath(path_, "state"); }  // StateDirectory
  const std::string& path() const { return path_; }

 private:
  MetaDirectory(std::string path, os::UniqueFd lock)
      : path_(std::move(path)), lock_(std::move(lock)) {}
  absl::Status LookAtPlace();

  std::string path_;
  os::UniqueFd lock_;  // flock: released when this object, or the process, ends
  NodeId first_number_;
  NodeId kept_number_;
  bool restoring_ = false;
  bool copied_ = false;
};

}  // namespace jfs::storage

#endif  // STORAGE_META_DIRECTORY_H_
