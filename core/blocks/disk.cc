#include "core/blocks/disk.h"

#include "core/base/status_macros.h"

namespace jfs::blocks {

absl::StatusOr<std::string> ReadSmallFile(Disk* disk, const std::string& name) {
  JFS_ASSIGN_OR_RETURN(const std::unique_ptr<File> file, disk->Open(name, Disk::Mode::kExisting));
  std::string content(4096, '\0');
  JFS_ASSIGN_OR_RETURN(const uint64_t got, file->Read(0, content.size(), content.data()));
  content.resize(got);
  return content;
}

absl::Status ReplaceFile(Disk* disk, const std::string& name, std::string_view content) {
  const std::string temporary = name + ".tmp";
  JFS_RETURN_IF_ERROR(disk->Remove(temporary));
  JFS_ASSIGN_OR_RETURN(const std::unique_ptr<File> file, disk->Open(temporary, Disk::Mode::kNew));
  JFS_RETURN_IF_ERROR(file->Write(0, {&content, 1}));
  JFS_RETURN_IF_ERROR(file->Sync());
  JFS_RETURN_IF_ERROR(disk->Rename(temporary, name, Disk::Mode::kExisting));
  return disk->SyncNames("");
}

}  // namespace jfs::blocks
