#ifndef SERVER_DATA_TESTING_CAPTURED_LOG_H_
#define SERVER_DATA_TESTING_CAPTURED_LOG_H_

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "spdlog/details/null_mutex.h"
#include "spdlog/sinks/base_sink.h"
#include "spdlog/spdlog.h"

namespace jfs::data_server {

// Records the messages that this process logs. No server may run while it is created or destroyed.
class CapturedLog {
 public:
  CapturedLog() { spdlog::default_logger()->sinks().push_back(sink_); }
  CapturedLog(const CapturedLog&) = delete;
  ~CapturedLog() { spdlog::default_logger()->sinks().pop_back(); }

  std::vector<std::string> lines() const {
    const std::lock_guard lock(sink_->mutex);
    return sink_->lines;
  }

 private:
  // spdlog's own sinks lock inside its shared library, where ThreadSanitizer does not look.
  struct Sink : spdlog::sinks::base_sink<spdlog::details::null_mutex> {
    void sink_it_(const spdlog::details::log_msg& message) override {
      const std::lock_guard lock(mutex);
      lines.emplace_back(message.payload.data(), message.payload.size());
    }
    void flush_() override {}

    std::mutex mutex;
    std::vector<std::string> lines;
  };

  const std::shared_ptr<Sink> sink_ = std::make_shared<Sink>();
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TESTING_CAPTURED_LOG_H_
