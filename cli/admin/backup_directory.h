#ifndef CLI_ADMIN_BACKUP_DIRECTORY_H_
#define CLI_ADMIN_BACKUP_DIRECTORY_H_

#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/node/io.h"
#include "os/posix.h"
#include "os/unique_fd.h"
#include "storage/backup_manifest.h"

namespace jfs::cli {

// The directory that a backup is written to (docs/internals/formats/backup.md). Its files come one
// after the other, and the manifest last. Everything is removed again if the backup does not get
// that far. All errors name the path.
class BackupDirectory {
 public:
  // Uses `path`, which must be empty or missing. Its parent must exist. FailedPrecondition if
  // something is there.
  static absl::StatusOr<std::unique_ptr<BackupDirectory>> Create(const std::string& path);
  // Calls Remove if Finish was not successful.
  ~BackupDirectory();
  BackupDirectory(const BackupDirectory&) = delete;
  BackupDirectory& operator=(const BackupDirectory&) = delete;

  // Begins a file. REQUIRES: its name is plain, and the file before was closed.
  absl::Status Open(const node::SnapshotFile& file);
  absl::Status Append(std::string_view data);
  // Makes the file durable. DataLoss if its size or its checksum is not that of the list.
  absl::Status Close();

  // Makes the backup complete. REQUIRES: all files of the manifest were closed without an error.
  absl::Status Finish(const storage::BackupManifest& manifest);

  // Removes what was written, unless the backup is complete. All later calls fail. Another thread
  // may call this.
  void Remove();

 private:
  BackupDirectory(std::string path, bool created) : path_(std::move(path)), created_(created) {}
  std::string FilesPath() const { return os::JoinPath(path_, storage::kBackupFiles); }

  const std::string path_;
  const bool created_;  // by this object
  std::mutex mutex_;    // for all below
  bool over_ = false;   // complete or removed
  node::SnapshotFile expected_;
  os::UniqueFd file_;
  std::string file_path_;
  uint64_t bytes_ = 0;  // written to the file, and their checksum
  uint32_t crc32c_ = 0;
};

}  // namespace jfs::cli

#endif  // CLI_ADMIN_BACKUP_DIRECTORY_H_
