#include "storage/objects/posix_env.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <future>
#include <span>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

#include "core/base/check.h"
#include "core/base/crc32c.h"
#include "net/thread_monitor.h"
#include "os/posix.h"
#include "storage/objects/sync_ahead.h"

namespace jfs::storage {
namespace {

struct FileChecksum {
  uint32_t crc32c = 0;  // counts only without an error
  int read_error = 0;   // an errno; ENODATA if the file is too short
};

// Small enough to stay in the CPU's cache between the read and the checksum.
constexpr uint64_t kChecksumBufferBytes = 256 << 10;
// A thread is worth its start for so many bytes.
constexpr uint64_t kMinBytesPerReader = uint64_t{8} << 20;
constexpr int kMaxReaders = 4;

FileChecksum Scan(int fd, uint64_t begin, uint64_t end) {
  std::string buffer(std::min(kChecksumBufferBytes, end - begin), '\0');
  uint32_t crc32c = 0;
  while (begin < end) {
    const uint64_t bytes = std::min(kChecksumBufferBytes, end - begin);
    uint64_t got = 0;
    if (const int error = os::ReadAt(fd, begin, buffer.data(), bytes, &got)) {
      return {.read_error = error};
    }
    if (got < bytes) return {.read_error = ENODATA};
    crc32c = Crc32c(std::string_view(buffer.data(), bytes), crc32c);
    begin += bytes;
  }
  return {.crc32c = crc32c};
}

FileChecksum ScanInParallel(int fd, uint64_t begin, uint64_t end, int readers) {
  const uint64_t half = (end - begin) / 2;
  if (readers == 1 || half < kMinBytesPerReader) return Scan(fd, begin, end);
  // With the default policy, get() does the work if there is no thread for it.
  auto other = std::async(&ScanInParallel, fd, end - half, end, readers / 2);
  const FileChecksum first = ScanInParallel(fd, begin, end - half, readers / 2);
  const FileChecksum second = other.get();
  return {.crc32c = JoinCrc32c(first.crc32c, second.crc32c, half),
          .read_error = first.read_error != 0 ? first.read_error : second.read_error};
}

// Returns the CRC-32C of the first `bytes` bytes of a file. Several threads read a large one.
FileChecksum ChecksumFile(int fd, uint64_t bytes) {
  return ScanInParallel(fd, 0, bytes, kMaxReaders);
}

constexpr int kFolderFlags = O_RDONLY | O_DIRECTORY | O_CLOEXEC;

int ErrnoOf(int result) { return result < 0 ? errno : 0; }

// An empty name means `at` itself.
int StatAt(int at, const char* name, directory::FileInfo* info) {
  struct stat facts;
  if (fstatat(at, name, &facts, AT_EMPTY_PATH) != 0) return errno;
  const int64_t millis = facts.st_mtim.tv_sec * 1000 + facts.st_mtim.tv_nsec / 1'000'000;
  *info = {.is_folder = S_ISDIR(facts.st_mode),
           .bytes = static_cast<uint64_t>(facts.st_size),
           .device = facts.st_dev,
           .inode = facts.st_ino,
           .removed = facts.st_nlink == 0,
           .modified = WallMillis(static_cast<uint64_t>(std::max<int64_t>(0, millis)))};
  return 0;
}

class PosixFile final : public directory::File {
 public:
  explicit PosixFile(int fd) : fd_(fd) {}

  int Stat(directory::FileInfo* info) override { return StatAt(fd_.get(), "", info); }
  int Read(uint64_t offset, std::span<char> to, uint64_t* got) override {
    return os::ReadAt(fd_.get(), offset, to.data(), to.size(), got);
  }
  int Checksum(uint64_t bytes, uint32_t* crc32c) override {
    const FileChecksum found = ChecksumFile(fd_.get(), bytes);
    *crc32c = found.crc32c;
    return found.read_error;
  }
  int Append(std::string_view bytes) override {
    return os::WriteAt(fd_.get(), std::exchange(end_, end_ + bytes.size()), bytes.data(),
                       bytes.size());
  }
  void StartSync(bool last) override { (last ? tail_ : ahead_).Start(fd_.get()); }
  int Sync() override {
    for (SyncAhead* const started : {&tail_, &ahead_}) {
      if (const int error = started->Finish()) return error;
    }
    return ErrnoOf(fdatasync(fd_.get()));
  }

 private:
  const os::UniqueFd fd_;
  uint64_t end_ = 0;
  // Two, because one may still be busy with a sync that began before the last bytes came. They end
  // before the file closes.
  SyncAhead ahead_, tail_;
};

int OpenAt(int at, const std::string& name, int flags, std::unique_ptr<directory::File>* file) {
  const int fd = openat(at, name.c_str(), flags | O_CLOEXEC, 0640);
  if (fd < 0) return errno;
  *file = std::make_unique<PosixFile>(fd);
  return 0;
}

}  // namespace

int PosixEnv::OpenRoot(const std::string& path) {
  root_ = os::UniqueFd(open(path.c_str(), kFolderFlags));
  return ErrnoOf(root());
}

int PosixEnv::Stat(const std::string& name, directory::FileInfo* info) {
  return StatAt(root(), name == "." ? "" : name.c_str(), info);
}

int PosixEnv::Open(const std::string& name, std::unique_ptr<directory::File>* file) {
  // A named pipe must not block.
  return OpenAt(root(), name, O_RDONLY | O_NONBLOCK, file);
}

int PosixEnv::List(const std::string& folder, std::vector<Entry>* entries) {
  const int fd = openat(root(), folder.c_str(), kFolderFlags);
  if (fd < 0) return errno;
  const std::unique_ptr<DIR, int (*)(DIR*)> stream(fdopendir(fd), &closedir);
  if (stream == nullptr) {
    const os::UniqueFd unowned(fd);
    return errno;
  }
  for (errno = 0; const dirent* const entry = readdir(stream.get()); errno = 0) {
    const std::string name = entry->d_name;
    if (name == "." || name == "..") continue;
    struct stat info;
    const bool is_folder =
        entry->d_type == DT_UNKNOWN
            ? fstatat(fd, entry->d_name, &info, AT_SYMLINK_NOFOLLOW) == 0 && S_ISDIR(info.st_mode)
            : entry->d_type == DT_DIR;
    entries->push_back({name, is_folder});
  }
  return errno;
}

int PosixEnv::Create(const std::string& name, std::unique_ptr<directory::File>* file) {
  return OpenAt(root(), name, O_WRONLY | O_CREAT | O_EXCL, file);
}

int PosixEnv::MakeFolder(const std::string& name) {
  return ErrnoOf(mkdirat(root(), name.c_str(), 0750));
}

int PosixEnv::Link(const std::string& from, const std::string& to) {
  return ErrnoOf(linkat(root(), from.c_str(), root(), to.c_str(), 0));
}

int PosixEnv::Rename(const std::string& from, const std::string& to) {
  return ErrnoOf(renameat2(root(), from.c_str(), root(), to.c_str(), RENAME_NOREPLACE));
}

int PosixEnv::Remove(const std::string& name) { return ErrnoOf(unlinkat(root(), name.c_str(), 0)); }

int PosixEnv::RemoveFolder(const std::string& name) {
  return ErrnoOf(unlinkat(root(), name.c_str(), AT_REMOVEDIR));
}

int PosixEnv::SyncFolder(const std::string& name) {
  const os::UniqueFd folder(openat(root(), name.c_str(), kFolderFlags));
  return folder.valid() ? ErrnoOf(fsync(folder.get())) : errno;
}

int PosixEnv::StatPath(const std::string& path, directory::FileInfo* info) {
  return StatAt(AT_FDCWD, path.c_str(), info);
}

int PosixEnv::OpenLocal(const blocks::LocalFile& local, std::unique_ptr<directory::File>* file) {
  return OpenAt(AT_FDCWD, local.path, O_RDONLY, file);
}

int PosixEnv::LinkLocal(const blocks::LocalFile& local, const std::string& to) {
  return ErrnoOf(linkat(AT_FDCWD, local.path.c_str(), root(), to.c_str(), 0));
}

std::string PosixEnv::ErrorText(int error_number) const { return os::ErrnoText(error_number); }

uint64_t PosixEnv::RandomNumber() {
  uint64_t number = 0;
  CHECK_EQ(getentropy(&number, sizeof number), 0);
  return number;
}

void PosixEnv::Sleep(Duration time) {
  std::this_thread::sleep_for(std::chrono::microseconds(time));
}

std::unique_ptr<Monitor> PosixEnv::NewMonitor() { return net::NewThreadMonitor(); }

}  // namespace jfs::storage
