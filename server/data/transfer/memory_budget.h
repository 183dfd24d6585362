#ifndef SERVER_DATA_TRANSFER_MEMORY_BUDGET_H_
#define SERVER_DATA_TRANSFER_MEMORY_BUDGET_H_

#include <condition_variable>
#include <cstddef>
#include <mutex>

#include "core/base/time.h"

namespace jfs::data_server {

// Memory that all connections share for buffers of unusual size. A client may send packets of 16
// MiB, and thousands of clients could do so at once. Any thread may call any function.
class MemoryBudget {
 public:
  explicit MemoryBudget(size_t bytes) : free_(bytes) {}

  // Takes a part. Waits until there is so much, and returns false if that takes too long.
  // REQUIRES: the caller holds no other part. Otherwise two callers could wait for each other.
  bool Take(size_t bytes, Duration timeout);
  void Return(size_t bytes);

 private:
  std::mutex mutex_;
  std::condition_variable returned_;
  size_t free_;
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TRANSFER_MEMORY_BUDGET_H_
