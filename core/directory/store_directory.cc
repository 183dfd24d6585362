#include "core/directory/store_directory.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"

namespace jfs::directory {
namespace {

std::vector<std::string> ComponentsOf(const std::string& path) {
  std::vector<std::string> components = absl::StrSplit(path, '/', absl::SkipEmpty());
  std::erase(components, ".");
  return components;
}

}  // namespace

std::string FolderOf(const std::string& name) {
  const size_t slash = name.rfind('/');
  return slash == std::string::npos ? "." : name.substr(0, slash);
}

bool IsPermanent(const std::string& folder) { return std::ranges::count(folder, '/') < 2; }

absl::Status StoreDirectory::Open() {
  const MonitorLock lock(*monitor_);
  const int error = open_ ? 0 : env_->OpenRoot(path_);
  if (error == ENOENT) {
    return absl::NotFoundError(
        Concat("the directory of ", store_, ", ", path_,
               ", does not exist. If it is on a disk or a share, mount that first. Otherwise "
               "create the directory. It is not created here, because then data could get onto "
               "the wrong disk"));
  }
  open_ = error == 0;
  return open_ ? absl::OkStatus() : Error(error, "open", "");
}

bool StoreDirectory::IsAt(const std::string& path) const {
  return ComponentsOf(path) == ComponentsOf(path_) || IsReachedBy(path);
}

bool StoreDirectory::IsReachedBy(const std::string& path) const {
  FileInfo own, other;
  return env_->Stat(".", &own) == 0 && env_->StatPath(path, &other) == 0 && own.IsSameAs(other);
}

absl::Status StoreDirectory::MakeFoldersOf(const std::string& name) {
  for (size_t slash = name.find('/'); slash != std::string::npos;
       slash = name.find('/', slash + 1)) {
    const std::string folder = name.substr(0, slash);
    if (IsDurableFolder(folder)) continue;
    if (const int error = env_->MakeFolder(folder); error != 0 && error != EEXIST) {
      if (error == ENOENT) ForgetFolders();
      return Error(error, "create", folder);
    }
  }
  return absl::OkStatus();
}

void StoreDirectory::ForgetFolders() {
  const MonitorLock lock(*monitor_);
  durable_folders_.clear();
}

absl::Status StoreDirectory::CheckExists() const {
  FileInfo info;
  if (env_->Stat(".", &info) == 0 && !info.removed) return absl::OkStatus();
  return absl::UnavailableError(
      Concat("the directory of ", store_, ", ", path_,
             ", was removed, or its share is gone. Bring it back, and restart this server"));
}

absl::StatusOr<FileInfo> StoreDirectory::StatFile(const std::string& name) const {
  FileInfo info;
  if (const int error = env_->Stat(name, &info)) return Error(error, "look at", name);
  if (info.is_folder) return Error(EISDIR, "look at", name);
  return info;
}

bool StoreDirectory::IsDurableFolder(const std::string& folder) const {
  const MonitorLock lock(*monitor_);
  return folder == "." || durable_folders_.contains(folder);
}

// Another process may have created or removed any of the folders just now, without a sync so far.
absl::Status StoreDirectory::SyncUpwards(const std::string& name, bool reads) {
  std::set<std::string> permanent;
  std::string folder = name;
  do {
    folder = FolderOf(folder);
    const int error = env_->SyncFolder(folder);
    if (reads && (error == EROFS || error == EINVAL)) return absl::OkStatus();
    if (error != 0)
      JFS_RETURN_IF_ERROR(error == ENOENT ? CheckExists() : Error(error, "sync", folder));
    if (error == 0 && IsPermanent(folder)) permanent.insert(folder);
  } while (!IsDurableFolder(folder));
  const MonitorLock lock(*monitor_);
  durable_folders_.merge(permanent);
  return absl::OkStatus();
}

absl::Status StoreDirectory::Probe(const std::string& name) {
  JFS_ASSIGN_OR_RETURN(const FileInfo info, StatFile(name));
  {
    // On a busy disk, a sync can take longer than a health check may.
    const MonitorLock lock(*monitor_);
    const FileInfo& known = probed_[name];
    if (known.IsSameAs(info) && known.modified == info.modified) return absl::OkStatus();
  }
  JFS_RETURN_IF_ERROR(SyncSeen(name));
  const MonitorLock lock(*monitor_);
  probed_[name] = info;
  return absl::OkStatus();
}

absl::Status StoreDirectory::CheckExisting(const std::string& name, uint64_t bytes,
                                           uint32_t crc32c) const {
  std::unique_ptr<File> file;
  if (const int error = env_->Open(name, &file)) return Error(error, "open", name);
  FileInfo info;
  if (const int error = file->Stat(&info)) return Error(error, "look at", name);
  if (!info.is_folder && info.bytes == bytes) {
    // Usually an earlier attempt stored it. But the size is no proof: earlier releases gave a link
    // its name before its bytes were durable.
    if (const int error = file->Sync()) return Error(error, "sync", name);
    uint32_t found = 0;
    if (const int error = file->Checksum(bytes, &found)) return Error(error, "read", name);
    if (found == crc32c) return absl::OkStatus();
  }
  return absl::AlreadyExistsError(Concat("cannot store ", name, " with ", bytes,
                                         " bytes: the store has another file with this name and ",
                                         info.bytes, " bytes. It was not changed"));
}

absl::Status StoreDirectory::Error(int error_number, const std::string& what,
                                   const std::string& name) const {
  const auto error = [&](absl::StatusCode code, const char* advice) {
    return absl::Status(code, Concat("cannot ", what, " ", path_, "/", name, ": ",
                                     env_->ErrorText(error_number), advice));
  };
  switch (error_number) {
    case ENOENT:
    case EISDIR:
      JFS_RETURN_IF_ERROR(CheckExists());
      return error(absl::StatusCode::kNotFound, "");
    case EACCES:
    case EPERM:
      return error(absl::StatusCode::kPermissionDenied,
                   ". Let the user of this server read and write there");
    case EROFS:
      return error(absl::StatusCode::kPermissionDenied,
                   ". Look into the kernel's log for disk errors, or mount it writable");
    case ENOSPC:
    case EDQUOT:
      return error(absl::StatusCode::kResourceExhausted, ". Make room there");
    default:  // also ESTALE, which may mean that the whole share is gone
      return error(absl::StatusCode::kUnavailable, "");
  }
}

}  // namespace jfs::directory
