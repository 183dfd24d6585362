#ifndef SERVER_DAEMON_LOG_FILE_H_
#define SERVER_DAEMON_LOG_FILE_H_

#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "net/socket.h"
#include "os/unique_fd.h"
#include "server/daemon/log_sink.h"

namespace jfs::daemon {

// A file to which a program appends lines, and which logrotate may move away. SIGHUP opens every
// such file of the process again, so its owner has nothing to do. Any thread may call everything.
class LogFile {
 public:
  // Creates the file if it is missing. It must not be a symbolic link. The error names the path.
  static absl::StatusOr<std::unique_ptr<LogFile>> Open(const std::string& path);
  ~LogFile();
  LogFile(const LogFile&) = delete;
  LogFile& operator=(const LogFile&) = delete;

  // The number never changes. Each write goes as a whole to the old file or to the new one.
  int fd() const { return fd_.get(); }

  // Opens the paths of all log files again. If one cannot be opened, its descriptor keeps the old
  // file. Returns the first error.
  static absl::Status ReopenAll();

 private:
  LogFile(std::string path, os::UniqueFd fd) : path_(std::move(path)), fd_(std::move(fd)) {}
  absl::Status Reopen() const;

  const std::string path_;
  const os::UniqueFd fd_;
};

// Returns a sink that writes to a LogFile of its own.
absl::StatusOr<std::shared_ptr<LogSink>> OpenFileSink(const std::string& path,
                                                      const LogSink::Options& options = {});

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_LOG_FILE_H_
