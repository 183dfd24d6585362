#ifndef STORAGE_LOG_LOG_FILES_H_
#define STORAGE_LOG_LOG_FILES_H_

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/statusor.h"

#include "core/log/disk.h"
#include "os/posix.h"
#include "os/unique_fd.h"

namespace jfs::storage {

// The file operations of LogDisk, as blocking calls on one directory. When a call returns, its
// changes are durable. Several threads may use an object, because its only state is the open
// directory.
class LogFiles {
 public:
  static absl::StatusOr<LogFiles> Open(const std::string& directory, bool direct);

  // Opens a file for reading and writing. Returns null and sets `*error` to the errno on failure.
  // The descriptor stays valid when the file is renamed or removed.
  std::shared_ptr<const os::UniqueFd> OpenFile(const std::string& name, int* error) const;

  // Executes any request except WriteFile.
  log::DiskCompletion Run(const log::DiskRequest& request) const;

  // Returns the completion of a failed request.
  log::DiskCompletion Failure(log::DiskToken token, int error, const std::string& what,
                              const std::string& name) const;

 private:
  LogFiles(std::string directory, os::UniqueFd fd, bool direct)
      : directory_(std::move(directory)), fd_(std::move(fd)), direct_(direct) {}

  int RemoveUnfinished() const;
  int Create(const std::string& name, uint64_t bytes) const;
  int WriteZeros(int fd, uint64_t bytes) const;
  int Sync() const;

  std::string directory_;
  os::UniqueFd fd_;
  bool direct_;
};

}  // namespace jfs::storage

#endif  // STORAGE_LOG_LOG_FILES_H_
