#include "core/blocks/task_group.h"

#include <utility>

#include "core/base/concat.h"

namespace jfs::blocks {

bool TaskGroup::Spawn(std::function<void()> task) {
  const MonitorLock lock(*monitor_);
  const bool spawned = env_->Spawn([this, task = std::move(task)] {
    task();
    const MonitorLock ending(*monitor_);
    if (--running_ == 0) monitor_->NotifyAll();
  });
  if (spawned) ++running_;
  return spawned;
}

void TaskGroup::Run(const std::function<void()>& task) {
  if (!Spawn(task)) task();
}

bool TaskGroup::Repeat(std::string what, std::function<Duration()> interval,
                       std::function<absl::Status()> step) {
  return Spawn(
      [this, what = std::move(what), interval = std::move(interval), step = std::move(step)] {
        absl::StatusCode last = absl::StatusCode::kOk;
        do {
          const absl::Status status = step();
          if (!status.ok() && status.code() != last && !stopped()) {
            env_->Log(Env::Severity::kWarning, Concat("cannot ", what, ": ", status.message()));
          }
          last = status.code();
        } while (Sleep(interval()));
      });
}

bool TaskGroup::Sleep(Duration time) {
  const Micros end = env_->Now() + time;
  const MonitorLock lock(*monitor_);
  while (!stopped_ && time > 0 && monitor_->WaitUntil(end)) {
  }
  return !stopped_;
}

void TaskGroup::Stop() {
  const MonitorLock lock(*monitor_);
  stopped_ = true;
  monitor_->NotifyAll();
}

bool TaskGroup::Join(Micros deadline) {
  const MonitorLock lock(*monitor_);
  while (running_ > 0 && monitor_->WaitUntil(deadline)) {
  }
  return running_ == 0;
}

}  // namespace jfs::blocks
