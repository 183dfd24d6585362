#include "storage/meta_directory.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"

#include "core/base/status_macros.h"
#include "os/unique_fd.h"

namespace jfs::storage {
namespace {

constexpr uint64_t kMaxMetaFileBytes = 4096;
constexpr char kRequestFile[] = "LOCK.request";

// Returns the process id that the holder of the lock has written to the file, or 0 if it cannot be
// read.
uint64_t HolderOf(int fd) {
  char text[32] = {};
  uint64_t got = 0;
  uint64_t holder = 0;
  if (os::ReadAt(fd, 0, text, sizeof(text) - 1, &got) != 0) return 0;
  const absl::string_view line(text, got);
  return absl::SimpleAtoi(absl::StripSuffix(line, "\n"), &holder) ? holder : 0;
}

absl::StatusOr<os::UniqueFd> LockMetaDirectory(const std::string& path) {
  const std::string file = os::JoinPath(path, directory::MetaFiles::kLockFile);
  os::UniqueFd fd(open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0640));
  if (!fd.valid()) {
    if (errno == EROFS) {
      return absl::FailedPreconditionError(absl::StrCat(
          path,
          " lies on a read-only file system: remount it writable, or repair the disk that made the "
          "kernel do so."));
    }
    if (errno == EACCES || errno == EPERM) {
      return absl::PermissionDeniedError(absl::StrCat(path, " cannot be written by user ",
                                                      geteuid(), " (", os::ErrnoText(errno),
                                                      "): change its owner, or run as its owner."));
    }
    return os::ErrnoStatus(errno, "create", file);
  }
  if (flock(fd.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) return os::ErrnoStatus(errno, "lock", file);
    const uint64_t holder = HolderOf(fd.get());
    const std::string who = holder == 0 ? "another process" : absl::StrCat("process ", holder);
    return absl::UnavailableError(absl::StrCat(
        path, " is locked by ", who, ": a master already runs on this directory. Stop it first."));
  }
  const std::string content = absl::StrCat(getpid(), "\n");
  if (ftruncate(fd.get(), 0) != 0) return os::ErrnoStatus(errno, "truncate", file);
  if (int error = os::WriteAt(fd.get(), 0, content.data(), content.size())) {
    return os::ErrnoStatus(error, "write", file);
  }
  return fd;
}

class PosixMetaFiles final : public directory::MetaFiles {
 public:
  explicit PosixMetaFiles(std::string path) : path_(std::move(path)) {}

  const std::string& path() const override { return path_; }

  absl::Status Lock() override {
    if (lock_.valid()) return absl::OkStatus();
    JFS_ASSIGN_OR_RETURN(lock_, LockMetaDirectory(path_));
    return absl::OkStatus();
  }

  bool Exists(const std::string& name) override { return access(At(name).c_str(), F_OK) == 0; }

  absl::StatusOr<std::string> Read(const std::string& name) override {
    return os::ReadSmallFile(At(name), kMaxMetaFileBytes);
  }

  absl::StatusOr<std::vector<std::string>> List(const std::string& folder) override {
    std::vector<std::string> names;
    std::error_code error;
    for (std::filesystem::directory_iterator it(At(folder), error), end; !error && it != end;
         it.increment(error)) {
      names.push_back(it->path().filename().string());
    }
    if (error) return os::ErrnoStatus(error.value(), "list", At(folder));
    return names;
  }

  std::string BirthOf(const std::string& name) override {
    struct statx info;
    if (statx(AT_FDCWD, At(name).c_str(), 0, STATX_BTIME, &info) != 0) return "";
    if ((info.stx_mask & STATX_BTIME) == 0) return "";
    return absl::StrFormat("%d.%09d", info.stx_btime.tv_sec, info.stx_btime.tv_nsec);
  }

  absl::Status Create(const std::string& name) override {
    const std::string file = At(name);
    const os::UniqueFd fd(open(file.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640));
    return fd.valid() ? absl::OkStatus() : os::ErrnoStatus(errno, "create", file);
  }

  absl::Status Fill(const std::string& name, std::string_view bytes) override {
    const std::string file = At(name);
    const os::UniqueFd fd(open(file.c_str(), O_WRONLY | O_CLOEXEC));
    if (!fd.valid()) return os::ErrnoStatus(errno, "open", file);
    if (int error = os::WriteAt(fd.get(), 0, bytes.data(), bytes.size()))
      return os::ErrnoStatus(error, "write", file);
    return fsync(fd.get()) == 0 ? absl::OkStatus() : os::ErrnoStatus(errno, "sync", file);
  }

  absl::Status Rename(const std::string& from, const std::string& to) override {
    std::error_code error;
    std::filesystem::rename(At(from), At(to), error);
    return error ? os::ErrnoStatus(error.value(), "create", At(to)) : absl::OkStatus();
  }

  absl::Status Remove(const std::string& name) override {
    std::error_code error;
    std::filesystem::remove_all(At(name), error);
    return error ? os::ErrnoStatus(error.value(), "remove", At(name)) : absl::OkStatus();
  }

  absl::Status MakeFolder(const std::string& name) override { return os::MakeDirectory(At(name)); }

  absl::Status SyncFolder(const std::string& name) override {
    JFS_ASSIGN_OR_RETURN(const os::UniqueFd folder, os::OpenDirectory(At(name)));
    return os::SyncDirectory(folder.get(), At(name));
  }

 private:
  std::string At(const std::string& name) const {
    return name.empty() ? path_ : os::JoinPath(path_, name);
  }

  const std::string path_;
  os::UniqueFd lock_;  // flock: released when this object, or the process, ends
};

}  // namespace

MetaDirectory::MetaDirectory(const std::string& path)
    : MetaLayout(std::make_unique<PosixMetaFiles>(path)) {}

absl::StatusOr<std::unique_ptr<MetaDirectory>> MetaDirectory::Open(const std::string& path,
                                                                   NodeId node, Use use) {
  struct stat info;
  if (stat(path.c_str(), &info) != 0) {
    if (errno != ENOENT) return os::ErrnoStatus(errno, "look at", path);
    return absl::NotFoundError(absl::StrCat(
        "namespace.meta-dir ", path, " does not exist: create it, or mount the disk it lies on."));
  }
  if (!S_ISDIR(info.st_mode)) {
    return absl::FailedPreconditionError(
        absl::StrCat("namespace.meta-dir ", path, " is not a directory."));
  }
  auto meta = std::make_unique<MetaDirectory>(path);
  JFS_RETURN_IF_ERROR(meta->Take(node, use));
  return meta;
}

absl::StatusOr<os::UniqueFd> MetaDirectory::Request() const {
  const std::string file = os::JoinPath(path(), kRequestFile);
  os::UniqueFd fd(open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!fd.valid()) return os::ErrnoStatus(errno, "create", file);
  if (flock(fd.get(), LOCK_EX | LOCK_NB) == 0) return fd;
  if (errno != EWOULDBLOCK) return os::ErrnoStatus(errno, "lock", file);
  return absl::UnavailableError(absl::StrCat("another recovery into ", path(), " is running"));
}

bool MetaDirectory::IsRequested() const {
  const os::UniqueFd fd(open(os::JoinPath(path(), kRequestFile).c_str(), O_RDONLY | O_CLOEXEC));
  return fd.valid() && flock(fd.get(), LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK;
}

}  // namespace jfs::storage
