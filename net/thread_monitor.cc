#include "net/thread_monitor.h"

#include <chrono>
#include <condition_variable>
#include <mutex>

#include "net/event_loop.h"

namespace jfs::net {
namespace {

class ThreadMonitor final : public Monitor {
 public:
  void Lock() override { mutex_.lock(); }
  void Unlock() override { mutex_.unlock(); }
  void NotifyAll() override { changed_.notify_all(); }

  bool WaitUntil(Micros deadline) override {
    const Micros now = EventLoop::Now();
    if (now >= deadline) return false;
    std::unique_lock lock(mutex_, std::adopt_lock);
    if (deadline == kNever) {
      changed_.wait(lock);
    } else {
      changed_.wait_for(lock, std::chrono::microseconds(deadline - now));
    }
    lock.release();
    return EventLoop::Now() < deadline;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
};

}  // namespace

std::unique_ptr<Monitor> NewThreadMonitor() { return std::make_unique<ThreadMonitor>(); }

}  // namespace jfs::net
