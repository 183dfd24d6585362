#ifndef SERVER_DATA_TRANSFER_MEMORY_BUDGET_H_
#define SERVER_DATA_TRANSFER_MEMORY_BUDGET_H_

#include <condition_variable>
#include <cstddef>
#include <mutex>

#include "absl/status/status.h"

#include "core/base/time.h"

namespace jfs::data_server {

// Memory that all connections share. Any thread may call any function.
class MemoryBudget {
 public:
  explicit MemoryBudget(size_t bytes) : size_(bytes), free_(bytes) {}

  size_t size() const { return size_; }
  // Returns whether three quarters are free.
  bool IsPlenty();

  // Takes a part. Waits until there is so much, and returns false if that takes too long.
  // REQUIRES: the caller holds no other part. Otherwise two callers could wait for each other.
  bool Take(size_t bytes, Duration timeout);
  void Return(size_t bytes);

 private:
  const size_t size_;
  std::mutex mutex_;
  std::condition_variable returned_;
  size_t free_;
};

// A part of a budget, for which it waits nearly as long as a client waits for its answer.
class MemoryLease {
 public:
  MemoryLease(MemoryBudget* budget, size_t bytes)
      : budget_(budget), bytes_(bytes), granted_(budget->Take(bytes, 50 * kSecond)) {}
  ~MemoryLease() {
    if (granted_) budget_->Return(bytes_);
  }
  MemoryLease(const MemoryLease&) = delete;
  MemoryLease& operator=(const MemoryLease&) = delete;

  // ResourceExhausted if it has waited in vain.
  absl::Status status() const;

 private:
  MemoryBudget* const budget_;
  const size_t bytes_;
  const bool granted_;
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TRANSFER_MEMORY_BUDGET_H_
