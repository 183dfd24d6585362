#ifndef OS_NOTIFIED_QUEUE_H_
#define OS_NOTIFIED_QUEUE_H_

#include <sys/eventfd.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <mutex>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "os/posix.h"
#include "os/unique_fd.h"

namespace jfs::os {

// A queue from other threads to the loop thread. Its descriptor is readable when there is something
// to take.
template <typename T>
class NotifiedQueue {
 public:
  NotifiedQueue() : event_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
    CHECK(event_.valid()) << "eventfd: " << ErrnoText(errno);
  }

  // Adds an item. May be called by any thread.
  void Push(T item) {
    {
      std::lock_guard<std::mutex> lock(mutex_);
      items_.push_back(std::move(item));
    }
    Notify();
  }

  // Makes the descriptor readable without an item. May be called by any thread.
  void Notify() {
    const uint64_t one = 1;
    // This fails only with EAGAIN, if the counter is at its limit. Then the descriptor is readable
    // already.
    [[maybe_unused]] const ssize_t put = write(event_.get(), &one, sizeof(one));
  }

  // Returns all items in the order in which they were pushed, and resets the descriptor. Called by
  // the loop thread.
  std::vector<T> Take() {
    uint64_t count = 0;
    [[maybe_unused]] const ssize_t got = read(event_.get(), &count, sizeof(count));
    std::lock_guard<std::mutex> lock(mutex_);
    return std::exchange(items_, {});
  }

  int event_fd() const { return event_.get(); }

 private:
  UniqueFd event_;
  std::mutex mutex_;
  std::vector<T> items_;
};

}  // namespace jfs::os

#endif  // OS_NOTIFIED_QUEUE_H_
