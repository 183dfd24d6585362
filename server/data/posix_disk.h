#ifndef SERVER_DATA_POSIX_DISK_H_
#define SERVER_DATA_POSIX_DISK_H_

#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

#include "core/blocks/disk.h"
#include "os/posix.h"
#include "os/unique_fd.h"

namespace jfs::data_server {

// A directory in the local file system.
class PosixDisk final : public blocks::Disk {
 public:
  // The directory may be missing, or be replaced later.
  explicit PosixDisk(std::string path) : path_(std::move(path)) {}
  // Returns an attached disk.
  static absl::StatusOr<std::unique_ptr<PosixDisk>> Lock(const std::string& path);

  // Tries the disk on another thread. Until the result is ready, attaching, opening, listing and
  // measuring fail at once, so a disk that hangs does not block a start. Call it before all else.
  std::shared_future<void> BeginTrial();

  const std::string& path() const override { return path_; }
  // Locks the directory, as replicas need it. AlreadyExists if another server has it.
  absl::StatusOr<bool> Attach() override;
  absl::StatusOr<std::unique_ptr<blocks::File>> Open(const std::string& name, Mode mode) override;
  absl::StatusOr<std::vector<std::string>> List(const std::string& folder) override;
  absl::Status Rename(const std::string& from, const std::string& to, Mode mode) override;
  absl::Status Link(const std::string& path, const std::string& name) override;
  absl::Status Remove(const std::string& name) override;
  absl::Status MakeFolder(const std::string& folder) override;
  absl::Status SyncNames(const std::string& folder) override;
  absl::StatusOr<Space> GetSpace() override;

 private:
  absl::Status CheckAnswered() const;
  std::string PathOf(const std::string& name) const { return os::JoinPath(path_, name); }

  const std::string path_;
  std::shared_future<void> trial_;
  os::UniqueFd directory_;  // holds the lock, if there is one
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_POSIX_DISK_H_
