#include "storage/objects/temporary_file.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <utility>

#include "absl/strings/str_format.h"

#include "core/base/check.h"

namespace jfs::storage {
namespace {

// Returns a name that no server has used.
std::string NewName() {
  uint64_t random[2];
  CHECK_EQ(getentropy(random, sizeof random), 0);
  return os::JoinPath(kTemporaryFolder, absl::StrFormat("%016x%016x", random[0], random[1]));
}

}  // namespace

absl::StatusOr<std::unique_ptr<TemporaryFile>> TemporaryFile::Create(
    const StoreDirectory* directory) {
  if (mkdirat(directory->fd(), kTemporaryFolder, 0750) != 0 && errno != EEXIST) {
    return directory->Error(errno, "create", kTemporaryFolder);
  }
  std::string name = NewName();
  os::UniqueFd fd(
      openat(directory->fd(), name.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640));
  if (!fd.valid()) return directory->Error(errno, "create", name);
  return std::unique_ptr<TemporaryFile>(
      new TemporaryFile(directory, std::move(name), std::move(fd)));
}

TemporaryFile::~TemporaryFile() {
  // First, because NFS only renames an open file that is removed.
  fd_.Reset();
  unlinkat(directory_->fd(), name_.c_str(), 0);
}

int TemporaryFile::BecomeObject(const std::string& object) const {
  const int in = directory_->fd();
  if (renameat2(in, name_.c_str(), in, object.c_str(), RENAME_NOREPLACE) == 0) return 0;
  if (errno != EINVAL && errno != ENOSYS) return errno;
  // NFS cannot rename without replacing. A second name does the same there. The destructor removes
  // the first one.
  return linkat(in, name_.c_str(), in, object.c_str(), 0) == 0 ? 0 : errno;
}

void RemoveLeftOvers(const StoreDirectory& directory) {
  const int folder = openat(directory.fd(), kTemporaryFolder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (folder < 0) return;
  const std::unique_ptr<DIR, int (*)(DIR*)> files(fdopendir(folder), &closedir);
  // On a share, the files' times come from the file server's clock. So a new file tells the time.
  const auto clock = TemporaryFile::Create(&directory);
  struct stat now;
  if (files == nullptr || !clock.ok() || fstat((*clock)->fd(), &now) != 0) return;
  while (const dirent* const entry = readdir(files.get())) {
    struct stat info;
    if (fstatat(folder, entry->d_name, &info, AT_SYMLINK_NOFOLLOW) == 0 && S_ISREG(info.st_mode) &&
        info.st_mtime + kLeftOverSeconds < now.st_mtime) {
      unlinkat(folder, entry->d_name, 0);
    }
  }
}

}  // namespace jfs::storage
