#include "server/data/posix_disk.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <thread>

#include "core/base/concat.h"
#include "core/base/status_macros.h"

namespace jfs::data_server {
namespace {

using os::ErrnoStatus;

class PosixFile final : public blocks::File {
 public:
  PosixFile(os::UniqueFd fd, std::string path) : fd_(std::move(fd)), path_(std::move(path)) {}

  absl::StatusOr<uint64_t> Read(uint64_t offset, uint64_t bytes, char* to) const override {
    uint64_t got = 0;
    JFS_RETURN_IF_ERROR(Result(os::ReadAt(fd_.get(), offset, to, bytes, &got), "read"));
    return got;
  }
  absl::Status Write(uint64_t offset, std::span<const std::string_view> parts) override {
    return Result(os::WritePartsAt(fd_.get(), offset, parts), "write");
  }
  absl::Status WriteUncached(uint64_t offset, std::string_view bytes) override {
    constexpr int kDontCache = 0x80;  // RWF_DONTCACHE, since Linux 6.14
    const iovec all = {const_cast<char*>(bytes.data()), bytes.size()};
    const ssize_t put = pwritev2(fd_.get(), &all, 1, static_cast<off_t>(offset), kDontCache);
    // The ordinary write reports any error but a lack of that flag.
    const size_t done = put < 0 ? 0 : static_cast<size_t>(put);
    return done == bytes.size() ? absl::OkStatus()
                                : File::WriteUncached(offset + done, bytes.substr(done));
  }
  absl::Status Sync() override { return Result(fdatasync(fd_.get()) == 0 ? 0 : errno, "sync"); }
  absl::Status Truncate(uint64_t bytes) override {
    return Result(ftruncate(fd_.get(), static_cast<off_t>(bytes)) == 0 ? 0 : errno, "truncate");
  }
  void Preallocate(uint64_t offset, uint64_t bytes) override {
    // Not every file system can do it. If the disk is full, the write says so.
    (void)fallocate(fd_.get(), FALLOC_FL_KEEP_SIZE, static_cast<off_t>(offset),
                    static_cast<off_t>(bytes));
  }
  absl::StatusOr<bool> IsShared() const override {
    struct stat facts = {};
    JFS_RETURN_IF_ERROR(Result(fstat(fd_.get(), &facts) == 0 ? 0 : errno, "examine"));
    return facts.st_nlink > 1;
  }
  int descriptor() const override { return fd_.get(); }

 private:
  absl::Status Result(int error, const char* what) const {
    return error == 0 ? absl::OkStatus() : ErrnoStatus(error, what, path_);
  }

  const os::UniqueFd fd_;
  const std::string path_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<PosixDisk>> PosixDisk::Lock(const std::string& path) {
  auto disk = std::make_unique<PosixDisk>(path);
  JFS_RETURN_IF_ERROR(disk->Attach().status());
  return disk;
}

std::shared_future<void> PosixDisk::BeginTrial() {
  // An error is an answer, too.
  std::packaged_task<void()> trial([path = path_] {
    const os::UniqueFd file(open(path.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600));
    if (file.valid()) (void)fsync(file.get());
  });
  trial_ = trial.get_future();
  std::thread(std::move(trial)).detach();
  return trial_;
}

absl::Status PosixDisk::CheckAnswered() const {
  if (!trial_.valid() || trial_.wait_for(std::chrono::seconds(0)) == std::future_status::ready)
    return absl::OkStatus();
  return absl::UnavailableError(Concat(path_, " does not answer"));
}

absl::StatusOr<bool> PosixDisk::Attach() {
  JFS_RETURN_IF_ERROR(CheckAnswered());
  struct stat held = {}, found = {};
  if (stat(path_.c_str(), &found) != 0) return ErrnoStatus(errno, "open", path_);
  if (fstat(directory_.get(), &held) == 0 && held.st_dev == found.st_dev &&
      held.st_ino == found.st_ino)
    return false;
  JFS_ASSIGN_OR_RETURN(os::UniqueFd directory, os::OpenDirectory(path_));
  if (flock(directory.get(), LOCK_EX | LOCK_NB) == 0) {
    directory_ = std::move(directory);
    return true;
  }
  if (errno != EWOULDBLOCK) return ErrnoStatus(errno, "lock", path_);
  return absl::AlreadyExistsError(
      Concat(path_, " is in use by another data server: give each its own storage.temp-data-dirs"));
}

absl::StatusOr<std::unique_ptr<blocks::File>> PosixDisk::Open(const std::string& name, Mode mode) {
  JFS_RETURN_IF_ERROR(CheckAnswered());
  std::string path = PathOf(name);
  const int creates = mode == Mode::kNew ? O_CREAT | O_EXCL : 0;
  os::UniqueFd fd(open(path.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW | creates, 0640));
  // What is on a read-only disk can still be saved.
  if (!fd.valid() && creates == 0 && (errno == EROFS || errno == EACCES || errno == EPERM))
    fd = os::UniqueFd(open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  if (!fd.valid()) return ErrnoStatus(errno, creates != 0 ? "create" : "open", path);
  return std::make_unique<PosixFile>(std::move(fd), std::move(path));
}

absl::StatusOr<std::vector<std::string>> PosixDisk::List(const std::string& folder) {
  JFS_RETURN_IF_ERROR(CheckAnswered());
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(PathOf(folder), error), end;
       !error && entry != end; entry.increment(error)) {
    names.push_back(entry->path().filename());
  }
  if (!error || (!folder.empty() && error.value() == ENOENT)) return names;
  return ErrnoStatus(error.value(), "list", PathOf(folder));
}

absl::Status PosixDisk::Rename(const std::string& from, const std::string& to, Mode mode) {
  const std::string source = PathOf(from), target = PathOf(to);
  const unsigned flags = mode == Mode::kNew ? RENAME_NOREPLACE : 0;
  int result = renameat2(AT_FDCWD, source.c_str(), AT_FDCWD, target.c_str(), flags);
  if (result != 0 && errno == EINVAL) {
    // The file system lacks the flag. Whoever renames a file has the claim for its block.
    const bool exists = access(target.c_str(), F_OK) == 0;
    if (exists) return ErrnoStatus(EEXIST, "rename", source);
    result = rename(source.c_str(), target.c_str());
  }
  return result == 0 ? absl::OkStatus() : ErrnoStatus(errno, "rename", source);
}

absl::Status PosixDisk::Link(const std::string& path, const std::string& name) {
  return link(path.c_str(), PathOf(name).c_str()) == 0 ? absl::OkStatus()
                                                       : ErrnoStatus(errno, "link", path);
}

absl::Status PosixDisk::Remove(const std::string& name) {
  const std::string path = PathOf(name);
  if (unlink(path.c_str()) == 0 || errno == ENOENT) return absl::OkStatus();
  return ErrnoStatus(errno, "remove", path);
}

absl::Status PosixDisk::MakeFolder(const std::string& folder) {
  const std::string path = PathOf(folder);
  JFS_RETURN_IF_ERROR(os::MakeDirectory(path));
  if (access(path.c_str(), R_OK | W_OK | X_OK) == 0) return absl::OkStatus();
  return ErrnoStatus(errno, "use", path);
}

absl::Status PosixDisk::SyncNames(const std::string& folder) {
  JFS_ASSIGN_OR_RETURN(const os::UniqueFd opened, os::OpenDirectory(PathOf(folder)));
  return os::SyncDirectory(opened.get(), PathOf(folder));
}

absl::StatusOr<blocks::Disk::Space> PosixDisk::GetSpace() {
  JFS_RETURN_IF_ERROR(CheckAnswered());
  struct statvfs facts = {};
  if (statvfs(path_.c_str(), &facts) != 0) return ErrnoStatus(errno, "examine", path_);
  return Space{facts.f_blocks * facts.f_frsize, facts.f_bavail * facts.f_frsize};
}

}  // namespace jfs::data_server
