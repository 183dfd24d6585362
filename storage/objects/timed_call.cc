#include "storage/objects/timed_call.h"

#include <chrono>
#include <utility>

#include "os/thread.h"

namespace jfs::storage {

std::optional<absl::Status> TimedCall::Run(Duration timeout, std::function<absl::Status()> call) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::microseconds(timeout);
  const std::lock_guard<std::mutex> lock(mutex_);
  const auto ends = [&] { return running_.wait_until(deadline) == std::future_status::ready; };
  if (running_.valid() && !ends()) return std::nullopt;
  std::packaged_task<absl::Status()> task(std::move(call));
  running_ = task.get_future();
  if (!os::TryStartDetached(std::move(task)))
    return absl::UnavailableError("this server cannot start another thread");
  if (!ends()) return std::nullopt;
  return running_.get();
}

}  // namespace jfs::storage
