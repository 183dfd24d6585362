#ifndef STORAGE_META_DIRECTORY_H_
#define STORAGE_META_DIRECTORY_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"

#include "core/directory/meta_layout.h"
#include "os/posix.h"
#include "os/unique_fd.h"

namespace jfs::storage {

// The directory `namespace.meta-dir` in a real file system. It has everything that one master keeps
// on its disk.
class MetaDirectory final : public directory::MetaLayout {
 public:
  // Touches nothing yet.
  explicit MetaDirectory(const std::string& path);

  // Returns it after Take. The directory must exist: if it were created here, a disk that is not
  // mounted would look like an empty one. Further errors:
  //   NotFound            there is no such directory
  //   PermissionDenied    it cannot be written
  //   FailedPrecondition  it is not a directory, or on a read-only file system
  //   Unavailable         another process holds it (its process id is in the message)
  static absl::StatusOr<std::unique_ptr<MetaDirectory>> Open(const std::string& path, NodeId node,
                                                             Use use = Use::kRun);

  // Asks the master that runs on the directory to give it up, which it does if it is unused. The
  // request lasts until the result is closed. Unavailable if another process has the file locked.
  absl::StatusOr<os::UniqueFd> Request() const;
  bool IsRequested() const;

  std::string log_path() const { return os::JoinPath(path(), kLog); }      // core/log over LogDisk
  std::string state_path() const { return os::JoinPath(path(), kState); }  // StateDirectory
};

}  // namespace jfs::storage

#endif  // STORAGE_META_DIRECTORY_H_
