#ifndef SERVER_DATA_THREAD_ENV_H_
#define SERVER_DATA_THREAD_ENV_H_

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "core/blocks/env.h"
#include "os/wall_clock.h"

namespace jfs::data_server {

// The clock, the threads and the log of this process.
class ThreadEnv : public blocks::Env {
 public:
  Micros Now() override;
  WallMillis WallNow() override { return os::WallNow(); }
  std::unique_ptr<Monitor> NewMonitor() override;
  bool Spawn(std::function<void()> task) override;
  std::string RandomId() override;
  void Log(Severity severity, std::string_view text) override;
  void Count(blocks::Event event, uint64_t amount) override {
    counts_[static_cast<size_t>(event)] += amount;
  }

  uint64_t count(blocks::Event event) const { return counts_[static_cast<size_t>(event)]; }

 private:
  std::array<std::atomic<uint64_t>, static_cast<size_t>(blocks::Event::kCount)> counts_ = {};
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_THREAD_ENV_H_
