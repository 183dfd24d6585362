#ifndef STORAGE_OBJECTS_FILE_STORE_H_
#define STORAGE_OBJECTS_FILE_STORE_H_

#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/directory/store.h"
#include "os/posix.h"
#include "os/unique_fd.h"
#include "storage/objects/timed_call.h"

namespace jfs::storage {

// A directory::Store in a real file system.
class FileStore final : public directory::Store {
 public:
  // Opens the store in `directory`, which must exist. Removes what uploads of ended servers have
  // left over there.
  //
  // An unmounted disk is an empty directory, which looks like a new store. So give the store a
  // folder on the disk, and not the place where the disk is mounted.
  static absl::StatusOr<std::unique_ptr<FileStore>> Create(const std::string& directory);

  absl::Status Probe(const std::string& name) override;

  // Opens an object for reading. So a server can send its bytes without copying them.
  absl::StatusOr<os::UniqueFd> Open(const std::string& name) const;

 private:
  FileStore(std::unique_ptr<directory::Env> env, const std::string& path)
      : Store(std::move(env), path) {}

  int root_ = -1;  // a descriptor that the Env owns
  TimedCall probes_;
};

}  // namespace jfs::storage

#endif  // STORAGE_OBJECTS_FILE_STORE_H_
