#ifndef SERVER_DAEMON_LOG_SINK_H_
#define SERVER_DAEMON_LOG_SINK_H_

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/time.h"
#include "spdlog/formatter.h"
#include "spdlog/sinks/sink.h"

namespace jfs::daemon {

// Returns `text` as one safe line of about `max_bytes` at most. Control characters and bytes that
// are not UTF-8 become \n, \t or \x1b. Log lines contain names and messages of clients and peers.
// These must neither begin new lines nor fill the disk.
std::string LogText(std::string_view text, size_t max_bytes);

// Writes log lines to a descriptor. It uses a thread of its own, so that a pipe that is not read
// never blocks a thread that logs. If lines come faster than they are written, the oldest are
// dropped, and a line says how many. Every line goes through LogText. Any thread may call log() and
// flush().
class LogSink : public spdlog::sinks::sink {
 public:
  struct Options {
    size_t max_lines = 8192;       // that wait to be written
    size_t max_text_bytes = 1000;  // of one line, before characters are escaped
    Duration timeout = kSecond;    // how long flush() and the destructor wait
  };

  // The caller keeps `fd` and must close it.
  explicit LogSink(int fd);
  LogSink(int fd, const Options& options);
  // Waits until all lines are written, but not longer than `timeout`.
  ~LogSink() override;
  LogSink(const LogSink&) = delete;
  LogSink& operator=(const LogSink&) = delete;

  void log(const spdlog::details::log_msg& message) override;
  // Waits until all lines are written, but not longer than `timeout`.
  void flush() override;
  void set_pattern(const std::string& pattern) override;
  void set_formatter(std::unique_ptr<spdlog::formatter> formatter) override;

 private:
  struct Shared;
  static void Write(const std::shared_ptr<Shared>& shared);

  const Options options_;
  const std::shared_ptr<Shared> shared_;
};

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_LOG_SINK_H_
