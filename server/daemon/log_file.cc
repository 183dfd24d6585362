#include "server/daemon/log_file.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <mutex>
#include <vector>

#include "core/base/concat.h"
#include "core/base/status_macros.h"

namespace jfs::daemon {
namespace {

struct AllLogFiles {
  std::mutex mutex;
  std::vector<const LogFile*> files;
};

AllLogFiles& GetAllLogFiles() {
  // It is never destroyed, because a logger may end later than other static objects.
  static auto* const all = new AllLogFiles();
  return *all;
}

absl::StatusOr<os::UniqueFd> OpenToAppend(const std::string& path) {
  // The directory may be below /tmp, where others can leave a link or a pipe under our name.
  os::UniqueFd fd(open(path.c_str(),
                       O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0640));
  struct stat about = {};
  if (!fd.valid() || fstat(fd.get(), &about) != 0) {
    const int error = errno;
    return absl::ErrnoToStatus(error, Concat("cannot open the log file ", path));
  }
  if (about.st_uid == geteuid() || about.st_uid == 0) return fd;
  return absl::PermissionDeniedError(
      Concat("the log file ", path, " belongs to another user: remove it, or change logger.dir"));
}

struct SinkWithFile {
  SinkWithFile(std::unique_ptr<LogFile> opened, const LogSink::Options& options)
      : file(std::move(opened)), sink(file->fd(), options) {}
  std::unique_ptr<LogFile> file;
  LogSink sink;  // ends first
};

}  // namespace

absl::StatusOr<std::unique_ptr<LogFile>> LogFile::Open(const std::string& path) {
  JFS_ASSIGN_OR_RETURN(os::UniqueFd fd, OpenToAppend(path));
  std::unique_ptr<LogFile> file(new LogFile(path, std::move(fd)));
  AllLogFiles& all = GetAllLogFiles();
  const std::lock_guard lock(all.mutex);
  all.files.push_back(file.get());
  return file;
}

LogFile::~LogFile() {
  AllLogFiles& all = GetAllLogFiles();
  const std::lock_guard lock(all.mutex);
  std::erase(all.files, this);
}

absl::Status LogFile::Reopen() const {
  JFS_ASSIGN_OR_RETURN(const os::UniqueFd fresh, OpenToAppend(path_));
  // This exchanges the file in one step, so writers need no lock.
  if (dup3(fresh.get(), fd_.get(), O_CLOEXEC) >= 0) return absl::OkStatus();
  const int error = errno;
  return absl::ErrnoToStatus(error, Concat("cannot change to the new log file ", path_));
}

absl::Status LogFile::ReopenAll() {
  AllLogFiles& all = GetAllLogFiles();
  const std::lock_guard lock(all.mutex);
  absl::Status first;
  for (const LogFile* const file : all.files) first.Update(file->Reopen());
  return first;
}

absl::StatusOr<std::shared_ptr<LogSink>> OpenFileSink(const std::string& path,
                                                      const LogSink::Options& options) {
  JFS_ASSIGN_OR_RETURN(std::unique_ptr<LogFile> file, LogFile::Open(path));
  const auto both = std::make_shared<SinkWithFile>(std::move(file), options);
  return std::shared_ptr<LogSink>(both, &both->sink);
}

}  // namespace jfs::daemon
