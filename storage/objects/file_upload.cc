#include "storage/objects/file_upload.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "storage/objects/file_checksum.h"

namespace jfs::storage {
namespace {

// Advance waits until there is so much to do.
constexpr uint64_t kPieceBytes = uint64_t{8} << 20;
// Reading so many bytes takes longer than starting a thread that syncs them meanwhile.
constexpr uint64_t kOverlapBytes = uint64_t{1} << 20;

}  // namespace

FileUpload::FileUpload(StoreDirectory* directory, std::string name, const blocks::LocalFile& file)
    : directory_(directory),
      name_(std::move(name)),
      file_(file),
      local_(open(file.path.c_str(), O_RDONLY | O_CLOEXEC)) {
  if (!local_.valid()) {
    const int error = errno;
    const bool file_is_fine = error == EMFILE || error == ENFILE || error == ENOMEM;
    local_error_ = absl::Status(
        file_is_fine ? absl::StatusCode::kUnavailable : absl::StatusCode::kDataLoss,
        Concat("cannot store ", name_, ": cannot open ", file.path, ": ", os::ErrnoText(error)));
    return;
  }
  struct stat local;
  struct stat store;
  same_file_system_ = fstat(local_.get(), &local) == 0 && fstat(directory_->fd(), &store) == 0 &&
                      local.st_dev == store.st_dev;
}

absl::Status FileUpload::Advance(uint64_t bytes) {
  JFS_RETURN_IF_ERROR(local_error_);
  if (bytes < begun_ + kPieceBytes) return absl::OkStatus();
  if (!same_file_system_ || temporary_ != nullptr) return CopyUntil(bytes);
  ahead_.Start(local_.get());
  begun_ = bytes;
  return absl::OkStatus();
}

absl::Status FileUpload::Complete(uint64_t bytes, uint32_t crc32c) {
  absl::Status stored = Store(bytes, crc32c);
  if (absl::IsNotFound(stored)) {
    // Another server took the temporary file for a left-over, or somebody removed an empty folder.
    DropCopy();
    directory_->ForgetFolders();
    stored = Store(bytes, crc32c);
  }
  if (absl::IsDataLoss(stored)) RemoveLink();
  return stored;
}

absl::Status FileUpload::Store(uint64_t bytes, uint32_t crc32c) {
  JFS_RETURN_IF_ERROR(local_error_);
  JFS_RETURN_IF_ERROR(directory_->MakeFoldersOf(name_));
  int error = EXDEV;
  if (MayLink(bytes)) {
    JFS_ASSIGN_OR_RETURN(error, StoreAsLink(bytes, crc32c));
  }
  if (error != 0 && error != EEXIST) {
    // Without a link, a copy works, or shows the real problem.
    JFS_ASSIGN_OR_RETURN(error, StoreAsCopy(bytes, crc32c));
    if (error != 0 && error != EEXIST) return directory_->Error(error, "create", name_);
    DropCopy();
  }
  if (error == EEXIST) JFS_RETURN_IF_ERROR(directory_->CheckExisting(name_, bytes, crc32c));
  return directory_->SyncFolderOf(name_);
}

absl::StatusOr<int> FileUpload::StoreAsLink(uint64_t bytes, uint32_t crc32c) {
  // Not ahead_, which may still be busy with a sync that began before the last bytes came.
  SyncAhead tail;
  if (bytes >= kOverlapBytes) tail.Start(local_.get());
  const FileChecksum found = ChecksumFile(local_.get(), bytes);
  JFS_RETURN_IF_ERROR(CheckLocalError(found.read_error));
  JFS_RETURN_IF_ERROR(CheckChecksum(found.crc32c, crc32c));
  // The name comes after the check, so that a crash leaves no corrupt object. It comes before the
  // bytes are durable, so that the journal of the file system usually needs one commit for both.
  // Until the caller hears that the object is there, nobody reads it.
  const int error =
      linkat(AT_FDCWD, file_.path.c_str(), directory_->fd(), name_.c_str(), 0) == 0 ? 0 : errno;
  JFS_RETURN_IF_ERROR(CheckLocalError(tail.Finish()));
  JFS_RETURN_IF_ERROR(SyncLocalFile());
  return error;
}

absl::StatusOr<int> FileUpload::StoreAsCopy(uint64_t bytes, uint32_t crc32c) {
  JFS_RETURN_IF_ERROR(SyncLocalFile());
  JFS_RETURN_IF_ERROR(CopyUntil(bytes));
  JFS_RETURN_IF_ERROR(CheckChecksum(copied_crc32c_, crc32c));
  int lost = ahead_.Finish();
  if (lost == 0 && fsync(temporary_->fd()) != 0) lost = errno;
  if (lost == 0) return temporary_->BecomeObject(name_);
  const absl::Status failed = directory_->Error(lost, "sync", temporary_->name());
  // The kernel may have dropped the bytes that it could not write.
  DropCopy();
  return failed;
}

bool FileUpload::MayLink(uint64_t bytes) const {
  struct stat info;
  // The object must not have the bytes that follow.
  return same_file_system_ && fstat(local_.get(), &info) == 0 &&
         static_cast<uint64_t>(info.st_size) == bytes;
}

void FileUpload::RemoveLink() const {
  struct stat local;
  struct stat object;
  const bool linked = fstat(local_.get(), &local) == 0 &&
                      fstatat(directory_->fd(), name_.c_str(), &object, 0) == 0 &&
                      local.st_dev == object.st_dev && local.st_ino == object.st_ino;
  if (linked) unlinkat(directory_->fd(), name_.c_str(), 0);
}

absl::Status FileUpload::CopyUntil(uint64_t end) {
  if (temporary_ == nullptr) {
    JFS_ASSIGN_OR_RETURN(temporary_, TemporaryFile::Create(directory_));
    begun_ = 0;
    copied_crc32c_ = 0;
  }
  CHECK_LE(begun_, end);
  const FileChecksum copied = CopyAndChecksum(local_.get(), temporary_->fd(), begun_, end);
  JFS_RETURN_IF_ERROR(CheckLocalError(copied.read_error));
  if (copied.write_error != 0) {
    const absl::Status failed = directory_->Error(copied.write_error, "write", temporary_->name());
    DropCopy();
    return failed;
  }
  ahead_.Start(temporary_->fd());
  copied_crc32c_ = JoinCrc32c(copied_crc32c_, copied.crc32c, end - begun_);
  begun_ = end;
  return absl::OkStatus();
}

void FileUpload::DropCopy() {
  if (temporary_ == nullptr) return;  // ahead_ may hold an error of the local file
  (void)ahead_.Finish();
  temporary_.reset();
}

absl::Status FileUpload::SyncLocalFile() {
  if (temporary_ == nullptr) JFS_RETURN_IF_ERROR(CheckLocalError(ahead_.Finish()));
  return CheckLocalError(fdatasync(local_.get()) == 0 ? 0 : errno);
}

absl::Status FileUpload::CheckLocalError(int error_number) {
  if (error_number == 0) return absl::OkStatus();
  local_error_ = absl::DataLossError(
      error_number == ENODATA ? Concat("cannot store ", name_, ": ", file_.path, " is too short")
                              : Concat("cannot store ", name_, ": the disk of ", file_.path,
                                       " failed: ", os::ErrnoText(error_number)));
  return local_error_;
}

absl::Status FileUpload::CheckChecksum(uint32_t found, uint32_t expected) {
  if (found == expected) return absl::OkStatus();
  local_error_ = absl::DataLossError(Concat("cannot store ", name_, ": ", file_.path,
                                            " is corrupt, because its checksum is wrong"));
  return local_error_;
}

}  // namespace jfs::storage
