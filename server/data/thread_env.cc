#include "server/data/thread_env.h"

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include "net/event_loop.h"
#include "net/security/cipher.h"
#include "spdlog/spdlog.h"

namespace jfs::data_server {
namespace {

class ThreadMonitor final : public blocks::Monitor {
 public:
  void Lock() override { mutex_.lock(); }
  void Unlock() override { mutex_.unlock(); }
  void NotifyAll() override { changed_.notify_all(); }

  bool WaitUntil(Micros deadline) override {
    const Micros now = net::EventLoop::Now();
    if (now >= deadline) return false;
    std::unique_lock lock(mutex_, std::adopt_lock);
    if (deadline == kNever) {
      changed_.wait(lock);
    } else {
      changed_.wait_for(lock, std::chrono::microseconds(deadline - now));
    }
    lock.release();
    return net::EventLoop::Now() < deadline;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
};

}  // namespace

Micros ThreadEnv::Now() { return net::EventLoop::Now(); }

std::unique_ptr<blocks::Monitor> ThreadEnv::NewMonitor() {
  return std::make_unique<ThreadMonitor>();
}

bool ThreadEnv::Spawn(std::function<void()> task) {
  try {
    std::thread(std::move(task)).detach();
  } catch (const std::system_error&) {
    return false;
  }
  return true;
}

std::string ThreadEnv::RandomId() { return security::MakeRandomBytes(16); }

void ThreadEnv::Log(Severity severity, std::string_view text) {
  constexpr spdlog::level::level_enum kLevels[] = {spdlog::level::info, spdlog::level::warn,
                                                   spdlog::level::err};
  spdlog::log(kLevels[static_cast<size_t>(severity)], std::string(text));
}

}  // namespace jfs::data_server
