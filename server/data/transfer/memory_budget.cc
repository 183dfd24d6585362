#include "server/data/transfer/memory_budget.h"

#include <chrono>

namespace jfs::data_server {

bool MemoryBudget::Take(size_t bytes, Duration timeout) {
  std::unique_lock lock(mutex_);
  const bool enough =
      returned_.wait_for(lock, std::chrono::microseconds(timeout), [&] { return free_ >= bytes; });
  if (enough) free_ -= bytes;
  return enough;
}

void MemoryBudget::Return(size_t bytes) {
  {
    const std::lock_guard lock(mutex_);
    free_ += bytes;
  }
  returned_.notify_all();
}

bool MemoryBudget::IsPlenty() {
  const std::lock_guard lock(mutex_);
  return free_ >= size_ / 4 * 3;
}

absl::Status MemoryLease::status() const {
  if (granted_) return absl::OkStatus();
  return absl::ResourceExhaustedError(
      "open streams use all memory of this data server: raise the key 'memory', or add servers");
}

}  // namespace jfs::data_server
