#include "core/directory/upload.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/knobs.h"
#include "core/base/status_macros.h"

namespace jfs::directory {

FileUpload::FileUpload(StoreDirectory* directory, std::string name, const blocks::LocalFile& file,
                       uint64_t piece_bytes)
    : directory_(directory), name_(std::move(name)), file_(file), piece_bytes_(piece_bytes) {
  Env& env = directory_->env();
  if (const int error = env.OpenLocal(file, &local_)) {
    const bool file_is_fine = error == EMFILE || error == ENFILE || error == ENOMEM;
    local_error_ = absl::Status(
        file_is_fine ? absl::StatusCode::kUnavailable : absl::StatusCode::kDataLoss,
        Concat("cannot store ", name_, ": cannot open ", file.path, ": ", env.ErrorText(error)));
    return;
  }
  FileInfo local, store;
  same_file_system_ =
      local_->Stat(&local) == 0 && env.Stat(".", &store) == 0 && local.device == store.device;
}

absl::Status FileUpload::Advance(uint64_t bytes) {
  JFS_RETURN_IF_ERROR(local_error_);
  if (bytes < begun_ + piece_bytes_) return absl::OkStatus();
  if (same_file_system_ && temporary_ == nullptr) {
    local_->StartSync(/*last=*/false);
    begun_ = bytes;
  } else {
    JFS_RETURN_IF_ERROR(CopyUntil(bytes));
    temporary_->file().StartSync(/*last=*/false);
  }
  return absl::OkStatus();
}

absl::Status FileUpload::Complete(uint64_t bytes, uint32_t crc32c) {
  const bool began_early = temporary_ != nullptr;
  absl::Status stored = Store(bytes, crc32c);
  if (absl::IsNotFound(stored) || (began_early && absl::IsUnavailable(stored))) {
    // Another server took the temporary file for a left-over, or somebody removed an empty folder.
    // Or the file server has lost that file in a restart, possibly hours ago.
    temporary_.reset();
    directory_->ForgetFolders();
    stored = Store(bytes, crc32c);
  }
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
    temporary_.reset();
  }
  if (error == EEXIST) JFS_RETURN_IF_ERROR(directory_->CheckExisting(name_, bytes, crc32c));
  return directory_->SyncName(name_);
}

absl::StatusOr<int> FileUpload::StoreAsLink(uint64_t bytes, uint32_t crc32c) {
  // Reading so many bytes takes longer than starting a thread that syncs them meanwhile.
  if (Reaches(Knob::kOverlapBytes, bytes)) local_->StartSync(/*last=*/true);
  uint32_t found = 0;
  JFS_RETURN_IF_ERROR(CheckLocalError(local_->Checksum(bytes, &found)));
  JFS_RETURN_IF_ERROR(CheckChecksum(found, crc32c));
  // The name comes last. After a recovery, objects that were never acknowledged are read, too.
  JFS_RETURN_IF_ERROR(CheckLocalError(local_->Sync()));
  return directory_->env().LinkLocal(file_, name_);
}

absl::StatusOr<int> FileUpload::StoreAsCopy(uint64_t bytes, uint32_t crc32c) {
  JFS_RETURN_IF_ERROR(CheckLocalError(local_->Sync()));
  JFS_RETURN_IF_ERROR(CopyUntil(bytes));
  JFS_RETURN_IF_ERROR(CheckChecksum(copied_crc32c_, crc32c));
  if (const int error = temporary_->file().Sync()) return DropCopy(error, "sync");
  return temporary_->BecomeObject(name_);
}

bool FileUpload::MayLink(uint64_t bytes) const {
  FileInfo info;
  // The object must not have the bytes that follow.
  return same_file_system_ && local_->Stat(&info) == 0 && info.bytes == bytes;
}

absl::Status FileUpload::CopyUntil(uint64_t end) {
  if (temporary_ == nullptr) {
    JFS_ASSIGN_OR_RETURN(temporary_, TemporaryFile::Create(directory_));
    begun_ = 0;
    copied_crc32c_ = 0;
  }
  CHECK_LE(begun_, end);
  std::string buffer;
  for (; begun_ < end; begun_ += buffer.size()) {
    // Small enough to stay in the CPU's cache between the read and the checksum.
    buffer.resize(Capped(Knob::kCopyBufferBytes, end - begun_));
    uint64_t got = 0;
    JFS_RETURN_IF_ERROR(CheckLocalError(local_->Read(begun_, buffer, &got)));
    if (got < buffer.size()) return CheckLocalError(ENODATA);
    copied_crc32c_ = Crc32c(buffer, copied_crc32c_);
    if (const int error = temporary_->file().Append(buffer)) return DropCopy(error, "write");
  }
  return absl::OkStatus();
}

absl::Status FileUpload::DropCopy(int error_number, const char* what) {
  const std::unique_ptr<TemporaryFile> dropped = std::move(temporary_);
  return directory_->Error(error_number, what, dropped->name());
}

absl::Status FileUpload::CheckLocalError(int error_number) {
  if (error_number == 0) return absl::OkStatus();
  local_error_ = absl::DataLossError(
      error_number == ENODATA ? Concat("cannot store ", name_, ": ", file_.path, " is too short")
                              : Concat("cannot store ", name_, ": the disk of ", file_.path,
                                       " failed: ", directory_->env().ErrorText(error_number)));
  return local_error_;
}

absl::Status FileUpload::CheckChecksum(uint32_t found, uint32_t expected) {
  if (found == expected) return absl::OkStatus();
  local_error_ = absl::DataLossError(Concat("cannot store ", name_, ": ", file_.path,
                                            " is corrupt, because its checksum is wrong"));
  return local_error_;
}

}  // namespace jfs::directory
