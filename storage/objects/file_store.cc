#include "storage/objects/file_store.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <map>
#include <string_view>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "core/blocks/object_name.h"
#include "storage/objects/file_upload.h"
#include "storage/objects/temporary_file.h"

namespace jfs::storage {
namespace {

using Found = absl::FunctionRef<void(const std::string& name, uint64_t bytes)>;

// Walks through a folder and all below it.
class Walk {
 public:
  Walk(const StoreDirectory& directory, std::string_view prefix, Found found)
      : directory_(directory), prefix_(prefix), found_(found) {}

  // `folder` is empty, or ends with '/'.
  absl::Status Enter(const std::string& folder) {
    const std::string path = folder.empty() ? "." : folder;
    const int fd = openat(directory_.fd(), path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0) return directory_.Error(errno, "open", path);
    const std::unique_ptr<DIR, int (*)(DIR*)> entries(fdopendir(fd), &closedir);
    CHECK(entries != nullptr);
    while (true) {
      errno = 0;
      const dirent* const entry = readdir(entries.get());
      if (entry == nullptr) break;
      JFS_RETURN_IF_ERROR(Visit(fd, entry->d_name, Concat(folder, entry->d_name)));
    }
    return errno == 0 ? absl::OkStatus() : directory_.Error(errno, "list", path);
  }

 private:
  absl::Status Visit(int folder, const char* entry, const std::string& name) {
    // The prefix may end inside a name, and folders may lead to it.
    const size_t common = std::min(name.size(), prefix_.size());
    if (!blocks::IsObjectName(name) || name.compare(0, common, prefix_, 0, common) != 0) {
      return absl::OkStatus();
    }
    struct stat info;
    if (fstatat(folder, entry, &info, 0) != 0) {
      // Deleted since readdir.
      if (errno == ENOENT) return absl::OkStatus();
      return directory_.Error(errno, "look at", name);
    }
    if (S_ISDIR(info.st_mode)) return Enter(name + "/");
    if (name.size() >= prefix_.size()) found_(name, static_cast<uint64_t>(info.st_size));
    return absl::OkStatus();
  }

  const StoreDirectory& directory_;
  const std::string_view prefix_;
  const Found found_;
};

absl::StatusOr<uint64_t> SizeOfObject(const StoreDirectory& directory, const std::string& name) {
  CHECK(blocks::IsObjectName(name)) << name;
  struct stat info;
  if (fstatat(directory.fd(), name.c_str(), &info, 0) != 0) {
    return directory.Error(errno, "look at", name);
  }
  if (S_ISDIR(info.st_mode)) return directory.Error(EISDIR, "look at", name);
  return static_cast<uint64_t>(info.st_size);
}

absl::Status UnlessNotFound(const absl::Status& status) {
  return absl::IsNotFound(status) ? absl::OkStatus() : status;
}

}  // namespace

absl::StatusOr<std::unique_ptr<FileStore>> FileStore::Create(const std::string& directory) {
  JFS_ASSIGN_OR_RETURN(std::unique_ptr<StoreDirectory> opened, StoreDirectory::Open(directory));
  RemoveLeftOvers(*opened);
  return std::unique_ptr<FileStore>(new FileStore(std::move(opened)));
}

std::unique_ptr<FileStore::Upload> FileStore::StartUpload(const std::string& name,
                                                          const blocks::LocalFile& file) {
  CHECK(blocks::IsObjectName(name)) << name;
  return std::make_unique<FileUpload>(directory_.get(), name, file);
}

absl::Status FileStore::Put(const std::string& name, std::string_view bytes) {
  CHECK(blocks::IsObjectName(name)) << name;
  absl::Status stored = TryPut(name, bytes);
  if (!absl::IsNotFound(stored)) return stored;
  // Somebody removed an empty folder.
  directory_->ForgetFolders();
  return TryPut(name, bytes);
}

absl::Status FileStore::TryPut(const std::string& name, std::string_view bytes) {
  JFS_RETURN_IF_ERROR(directory_->MakeFoldersOf(name));
  JFS_ASSIGN_OR_RETURN(const auto temporary, TemporaryFile::Create(directory_.get()));
  int error = os::WriteAt(temporary->fd(), 0, bytes.data(), bytes.size());
  if (error == 0 && fsync(temporary->fd()) != 0) error = errno;
  if (error == 0) error = temporary->BecomeObject(name);
  if (error == EEXIST) {
    JFS_RETURN_IF_ERROR(directory_->CheckExisting(name, bytes.size(), Crc32c(bytes)));
  } else if (error != 0) {
    return directory_->Error(error, "write", name);
  }
  return directory_->SyncFolderOf(name);
}

absl::StatusOr<os::UniqueFd> FileStore::Open(const std::string& name) const {
  CHECK(blocks::IsObjectName(name)) << name;
  os::UniqueFd fd(openat(directory_->fd(), name.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat info;
  if (!fd.valid() || fstat(fd.get(), &info) != 0) return directory_->Error(errno, "open", name);
  if (S_ISDIR(info.st_mode)) return directory_->Error(EISDIR, "open", name);
  return fd;
}

absl::Status FileStore::Read(const std::string& name, uint64_t offset, uint64_t length, char* to) {
  JFS_ASSIGN_OR_RETURN(const os::UniqueFd fd, Open(name));
  uint64_t got = 0;
  if (const int error = os::ReadAt(fd.get(), offset, to, length, &got)) {
    return directory_->Error(error, "read", name);
  }
  if (got == length) return absl::OkStatus();
  return absl::OutOfRangeError(Concat("cannot read ", length, " bytes at ", offset, " of ", name,
                                      ": it ends ", length - got, " bytes too early"));
}

absl::StatusOr<uint64_t> FileStore::SizeOf(const std::string& name) {
  return SizeOfObject(*directory_, name);
}

absl::Status FileStore::Probe(const std::string& name) {
  const auto probe = [directory = directory_, name] {
    return SizeOfObject(*directory, name).status();
  };
  return probes_.Run(kProbeTimeout, probe)
      .value_or(absl::DeadlineExceededError(Concat("cannot look at ", name,
                                                   " in time: the disk or share of ",
                                                   directory_->path(), " does not answer")));
}

std::vector<absl::Status> FileStore::Delete(std::span<const std::string> names) {
  std::vector<absl::Status> statuses;
  statuses.reserve(names.size());
  for (const std::string& name : names) {
    CHECK(blocks::IsObjectName(name)) << name;
    const bool removed = unlinkat(directory_->fd(), name.c_str(), 0) == 0;
    statuses.push_back(removed ? absl::OkStatus()
                               : UnlessNotFound(directory_->Error(errno, "delete", name)));
  }
  // Also for objects that were missing: an earlier call may have removed them and failed to sync.
  std::map<std::string, absl::Status> synced;
  for (size_t i = 0; i < names.size(); ++i) {
    if (!statuses[i].ok()) continue;
    const auto [folder, is_new] = synced.try_emplace(FolderOf(names[i]));
    if (is_new) folder->second = UnlessNotFound(directory_->SyncFolderOf(names[i]));
    statuses[i] = folder->second;
  }
  return statuses;
}

bool FileStore::IsAt(std::string_view uri) const {
  constexpr std::string_view kScheme = "file://";
  return uri.starts_with("file:///") && directory_->IsAt(std::string(uri.substr(kScheme.size())));
}

absl::Status FileStore::List(const std::string& prefix, Found found) {
  CHECK(prefix.empty() || blocks::IsObjectName(prefix + "a")) << prefix;
  // Begin in the folder that the prefix names. It may be missing: then there are no objects.
  const size_t slash = prefix.rfind('/');
  const std::string folder = slash == std::string::npos ? "" : prefix.substr(0, slash + 1);
  struct stat info;
  if (!folder.empty() && fstatat(directory_->fd(), folder.c_str(), &info, 0) != 0) {
    return UnlessNotFound(directory_->Error(errno, "look at", folder));
  }
  JFS_RETURN_IF_ERROR(Walk(*directory_, prefix, found).Enter(folder));
  // A removed directory looks empty.
  return directory_->CheckExists();
}

}  // namespace jfs::storage
