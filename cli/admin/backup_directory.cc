#include "cli/admin/backup_directory.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"

namespace jfs::cli {
namespace {

namespace fs = std::filesystem;

absl::Status Removed() { return absl::CancelledError("the backup was removed"); }

absl::Status SyncNames(const std::string& directory) {
  JFS_ASSIGN_OR_RETURN(const os::UniqueFd fd, os::OpenDirectory(directory));
  return os::SyncDirectory(fd.get(), directory);
}

}  // namespace

absl::StatusOr<std::unique_ptr<BackupDirectory>> BackupDirectory::Create(const std::string& path) {
  std::error_code error;
  const bool exists = fs::exists(path, error);
  if (exists && !error) {
    const bool empty = fs::is_directory(path, error) && fs::is_empty(path, error);
    if (!error && !empty) {
      return absl::FailedPreconditionError(
          Concat(path,
                 " is not an empty directory. Name another one, or empty it: it may have a backup, "
                 "or what is left of one"));
    }
  }
  if (error) return os::ErrnoStatus(error.value(), "look at", path);
  std::unique_ptr<BackupDirectory> directory(new BackupDirectory(path, !exists));
  JFS_RETURN_IF_ERROR(os::MakeDirectory(path));
  JFS_RETURN_IF_ERROR(os::MakeDirectory(directory->FilesPath()));
  return directory;
}

BackupDirectory::~BackupDirectory() { Remove(); }

absl::Status BackupDirectory::Open(const node::SnapshotFile& file) {
  const std::lock_guard lock(mutex_);
  if (over_) return Removed();
  expected_ = file;
  bytes_ = 0;
  crc32c_ = 0;
  file_path_ = os::JoinPath(FilesPath(), file.name);
  file_ = os::UniqueFd(open(file_path_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640));
  if (!file_.valid()) return os::ErrnoStatus(errno, "create", file_path_);
  return absl::OkStatus();
}

absl::Status BackupDirectory::Append(std::string_view data) {
  const std::lock_guard lock(mutex_);
  if (over_) return Removed();
  if (const int failed = os::WriteAt(file_.get(), bytes_, data.data(), data.size()); failed != 0) {
    return os::ErrnoStatus(failed, "write", file_path_);
  }
  bytes_ += data.size();
  crc32c_ = Crc32c(data, crc32c_);
  return absl::OkStatus();
}

absl::Status BackupDirectory::Close() {
  const std::lock_guard lock(mutex_);
  if (over_) return Removed();
  if (bytes_ != expected_.bytes || crc32c_ != expected_.crc32c) {
    return absl::DataLossError(
        Concat(expected_.name,
               " has arrived with another content than the master had: a disk or the network has "
               "changed it. Take the backup from another master"));
  }
  if (fsync(file_.get()) != 0) return os::ErrnoStatus(errno, "sync", file_path_);
  file_ = {};
  return absl::OkStatus();
}

absl::Status BackupDirectory::Finish(const storage::BackupManifest& manifest) {
  const std::lock_guard lock(mutex_);
  if (over_) return Removed();
  JFS_RETURN_IF_ERROR(SyncNames(FilesPath()));
  JFS_RETURN_IF_ERROR(os::ReplaceFile(path_, storage::kBackupManifestName,
                                      storage::EncodeBackupManifest(manifest)));
  over_ = true;
  return absl::OkStatus();
}

void BackupDirectory::Remove() {
  const std::lock_guard lock(mutex_);
  if (std::exchange(over_, true)) return;
  // Ignore errors: without the manifest, nobody takes the rest for a backup. The manifest is there
  // if only its last sync has failed.
  std::error_code ignored;
  const std::string manifest = os::JoinPath(path_, storage::kBackupManifestName);
  fs::remove(manifest, ignored);
  fs::remove(Concat(manifest, ".new"), ignored);  // of ReplaceFile
  fs::remove_all(FilesPath(), ignored);
  if (created_) fs::remove(path_, ignored);
}

}  // namespace jfs::cli
