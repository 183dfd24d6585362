#include "storage/mirror/directory_mirror_store.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <set>
#include <string_view>
#include <vector>

#include "absl/status/status.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/base/time.h"
#include "os/posix.h"
#include "os/unique_fd.h"
#include "storage/objects/temporary_file.h"

namespace jfs::storage {
namespace {

using mirror::ObjectOutcome;
using mirror::ObjectRequest;

constexpr uint64_t kMaxFileBytes = 256 << 20;

WallMillis ModifiedOf(const struct stat& info) {
  return WallMillis(static_cast<uint64_t>(
      std::max<int64_t>(0, info.st_mtim.tv_sec * 1000 + info.st_mtim.tv_nsec / 1'000'000)));
}

absl::Status CreateFile(StoreDirectory* directory, const ObjectRequest& request,
                        ObjectOutcome* out) {
  JFS_ASSIGN_OR_RETURN(const auto file, TemporaryFile::Create(directory));
  const std::string_view body = request.body.view();
  int error = os::WriteAt(file->fd(), 0, body.data(), body.size());
  if (error == 0 && fdatasync(file->fd()) != 0) error = errno;
  if (error != 0) return directory->Error(error, "write", request.name);
  std::this_thread::sleep_for(std::chrono::microseconds(request.hold));
  JFS_RETURN_IF_ERROR(directory->MakeFoldersOf(request.name));
  error = file->BecomeObject(request.name);
  if (error == ENOENT) directory->ForgetFolders();
  if (error == EEXIST) {
    *out = {.kind = ObjectOutcome::Kind::kExists, .problem = request.name + " exists"};
  } else if (error != 0) {
    return directory->Error(error, "create", request.name);
  }
  // Also if it exists: an earlier attempt may have ended before its sync.
  return directory->SyncFolderOf(request.name);
}

absl::Status ReadFile(const StoreDirectory& directory, const ObjectRequest& request,
                      ObjectOutcome* out) {
  const os::UniqueFd file(
      openat(directory.fd(), request.name.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct stat info;
  if (!file.valid() || fstat(file.get(), &info) != 0)
    return directory.Error(errno, "read", request.name);
  out->modified = ModifiedOf(info);
  out->body.resize(std::min({static_cast<uint64_t>(info.st_size), request.limit, kMaxFileBytes}));
  uint64_t got = 0;
  const int error = os::ReadAt(file.get(), 0, out->body.data(), out->body.size(), &got);
  out->body.resize(got);
  return error == 0 ? absl::OkStatus() : directory.Error(error, "read", request.name);
}

// Returns the names in `folder`, sorted. Those of folders end with '/', as `folder` does.
absl::StatusOr<std::vector<std::string>> ReadFolder(const StoreDirectory& directory,
                                                    const std::string& folder) {
  std::vector<std::string> names;
  const int fd =
      openat(directory.fd(), ("./" + folder).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) {
    const absl::Status error = directory.Error(errno, "list", folder);
    if (absl::IsNotFound(error)) return names;
    return error;
  }
  const std::unique_ptr<DIR, int (*)(DIR*)> entries(fdopendir(fd), &closedir);
  if (entries == nullptr) return directory.Error(errno, "list", folder);
  for (errno = 0; const dirent* const entry = readdir(entries.get()); errno = 0) {
    if (entry->d_name[0] == '.') continue;
    struct stat info;
    const bool is_folder =
        entry->d_type == DT_UNKNOWN
            ? fstatat(fd, entry->d_name, &info, AT_SYMLINK_NOFOLLOW) == 0 && S_ISDIR(info.st_mode)
            : entry->d_type == DT_DIR;
    names.push_back(Concat(folder, entry->d_name, is_folder ? "/" : ""));
  }
  if (errno != 0) return directory.Error(errno, "list", folder);
  std::ranges::sort(names);
  return names;
}

absl::Status ListFiles(const StoreDirectory& directory, const std::string& folder,
                       const ObjectRequest& request, ObjectOutcome* out) {
  JFS_ASSIGN_OR_RETURN(const std::vector<std::string> names, ReadFolder(directory, folder));
  for (const std::string& name : names) {
    const bool is_folder = name.ends_with('/');
    const bool later = name > request.after || (is_folder && request.after.starts_with(name));
    if (!later || !name.starts_with(request.name)) continue;
    out->more = out->listed.size() == request.limit;
    if (out->more) break;
    struct stat info;
    if (is_folder) {
      JFS_RETURN_IF_ERROR(ListFiles(directory, name, request, out));
    } else if (fstatat(directory.fd(), name.c_str(), &info, 0) == 0) {
      out->listed.push_back({name, static_cast<uint64_t>(info.st_size), ModifiedOf(info)});
    } else if (errno != ENOENT) {
      return directory.Error(errno, "list", name);
    }
  }
  return absl::OkStatus();
}

absl::Status DeleteFiles(StoreDirectory* directory, const std::vector<std::string>& names) {
  std::set<std::string> folders;
  for (const std::string& name : names) {
    if (unlinkat(directory->fd(), name.c_str(), 0) != 0 && errno != ENOENT)
      return directory->Error(errno, "delete", name);
    // The first two levels stay. Only an empty folder can be removed.
    if (std::ranges::count(name, '/') > 2) folders.insert(FolderOf(name));
  }
  for (const std::string& folder : folders) {
    if (unlinkat(directory->fd(), folder.c_str(), AT_REMOVEDIR) == 0) directory->ForgetFolders();
  }
  // Only here, because a clone must not write, and a leader may run for years.
  RemoveLeftOvers(*directory);
  return absl::OkStatus();
}

absl::Status ExecuteIn(StoreDirectory* directory, const ObjectRequest& request,
                       ObjectOutcome* out) {
  switch (request.kind) {
    case ObjectRequest::Kind::kCreate:
      return CreateFile(directory, request, out);
    case ObjectRequest::Kind::kRead:
      return ReadFile(*directory, request, out);
    case ObjectRequest::Kind::kList:
      return ListFiles(*directory, request.name.substr(0, request.name.rfind('/') + 1), request,
                       out);
    case ObjectRequest::Kind::kDelete:
      break;
  }
  return DeleteFiles(directory, request.names);
}

}  // namespace

absl::StatusOr<StoreDirectory*> DirectoryMirrorStore::Open() {
  const std::lock_guard<std::mutex> lock(mutex_);
  if (directory_ == nullptr) {
    JFS_ASSIGN_OR_RETURN(directory_, StoreDirectory::Open(path_, "the mirror"));
  }
  // Commands and other masters would use another directory than this process.
  if (!directory_->IsReachedBy(path_)) {
    return absl::UnavailableError(Concat("the directory of the mirror, ", path_,
                                         ", was removed, replaced, or covered by a mount. Bring it "
                                         "back, or restart the masters to use the new one"));
  }
  return directory_.get();
}

ObjectOutcome DirectoryMirrorStore::Execute(const ObjectRequest& request) {
  const absl::StatusOr<StoreDirectory*> directory = Open();
  ObjectOutcome out{.kind = ObjectOutcome::Kind::kDone};
  const absl::Status status =
      directory.ok() ? ExecuteIn(*directory, request, &out) : directory.status();
  if (status.ok()) return out;
  const bool missing =
      directory.ok() && request.kind == ObjectRequest::Kind::kRead && absl::IsNotFound(status);
  return {.kind = missing ? ObjectOutcome::Kind::kMissing : ObjectOutcome::Kind::kFailed,
          .problem = std::string(status.message()),
          .full = absl::IsResourceExhausted(status)};
}

}  // namespace jfs::storage
