#ifndef SERVER_DATA_TESTING_CAPTURED_LOG_H_
#define SERVER_DATA_TESTING_CAPTURED_LOG_H_

#include <memory>
#include <string>
#include <vector>

#include "spdlog/sinks/ringbuffer_sink.h"
#include "spdlog/spdlog.h"

namespace jfs::data_server {

// Records the last lines that this process logs. No server may run while it is created or
// destroyed.
class CapturedLog {
 public:
  CapturedLog() { spdlog::default_logger()->sinks().push_back(sink_); }
  CapturedLog(const CapturedLog&) = delete;
  ~CapturedLog() { spdlog::default_logger()->sinks().pop_back(); }

  std::vector<std::string> lines() const { return sink_->last_formatted(); }

 private:
  const std::shared_ptr<spdlog::sinks::ringbuffer_sink_mt> sink_ =
      std::make_shared<spdlog::sinks::ringbuffer_sink_mt>(1000);
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TESTING_CAPTURED_LOG_H_
