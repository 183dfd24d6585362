#ifndef OS_THREAD_POOL_H_
#define OS_THREAD_POOL_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/base/time.h"

namespace jfs::os {

// Runs tasks on background threads, which take them in FIFO order. One thread starts with the pool,
// and the others when a task finds none idle. The first one must be available, so create a pool
// before serving. Thread-safe.
class ThreadPool {
 public:
  struct Options {
    std::string name;  // as `top -H` shows it: at most 15 bytes
    size_t max_threads = 1;
    // The destructor runs the queued tasks. Otherwise it drops them.
    bool drain = false;
    // Limits how long the destructor waits for running tasks, for calls that cannot be cancelled.
    // Such tasks may outlive the pool, so they must own all that they use.
    std::optional<Duration> stop_timeout;
  };

  explicit ThreadPool(Options options);
  ~ThreadPool();
  ThreadPool(const ThreadPool&) = delete;
  ThreadPool& operator=(const ThreadPool&) = delete;

  // Queues `task`. The queue has no limit.
  void Run(std::function<void()> task);
  // Runs `task` only if a thread can take it at once.
  [[nodiscard]] bool TryRun(std::function<void()> task);

 private:
  class State;
  const std::shared_ptr<State> state_;  // shared with the threads
};

}  // namespace jfs::os

#endif  // OS_THREAD_POOL_H_
