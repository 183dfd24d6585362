#ifndef CORE_BLOCKS_TASK_GROUP_H_
#define CORE_BLOCKS_TASK_GROUP_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "absl/status/status.h"

#include "core/base/time.h"
#include "core/blocks/env.h"

namespace jfs::blocks {

// Threads that end together. Any thread may call any function. Call Join before the destructor if
// anything was started.
class TaskGroup {
 public:
  explicit TaskGroup(Env* env) : env_(env), monitor_(env->NewMonitor()) {}

  // Runs `task` on a new thread. Returns false if there are too many.
  bool Spawn(std::function<void()> task);
  // Runs `task` on a new thread, or on this one if there are too many.
  void Run(const std::function<void()>& task);
  // Calls `step` on a new thread, at once and then with the pause that `interval` returns, until
  // Stop. Logs "cannot `what`" when an error begins. Returns false if there are too many threads.
  bool Repeat(std::string what, std::function<Duration()> interval,
              std::function<absl::Status()> step);

  // Waits, and returns false as soon as the group is stopped.
  bool Sleep(Duration time);
  bool stopped() { return !Sleep(0); }
  void Stop();
  // Returns true when all tasks have ended, or false at the deadline.
  bool Join(Micros deadline = kNever);

 private:
  Env* const env_;
  const std::unique_ptr<Monitor> monitor_;  // guards all below
  size_t running_ = 0;
  bool stopped_ = false;
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_TASK_GROUP_H_
