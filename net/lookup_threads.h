#ifndef NET_LOOKUP_THREADS_H_
#define NET_LOOKUP_THREADS_H_

#include <cstddef>
#include <functional>
#include <memory>

#include "net/event_loop.h"
#include "os/thread_pool.h"

namespace jfs::net {

// Threads for system calls that can take any time and cannot be cancelled, such as looking up hosts
// and groups of users. Nothing waits for an answer that does not come, not even the end of the
// process.
class LookupThreads {
 public:
  // Handles the answer.
  using Then = std::function<void()>;

  // `loop` must outlive this object.
  explicit LookupThreads(EventLoop* loop, size_t threads = 1);
  // Drops work that has not begun. Waits up to a second for work that runs, then detaches its
  // thread.
  ~LookupThreads();
  LookupThreads(const LookupThreads&) = delete;
  LookupThreads& operator=(const LookupThreads&) = delete;

  // Runs `work` on one of the threads, in the order of the calls. The function that `work` returns
  // runs later on the loop's thread, unless this object is gone by then. `work` must own everything
  // that it uses, because it may outlive this object. Call this on the loop's thread.
  void Run(std::function<Then()> work);

 private:
  struct Shared;

  const std::shared_ptr<Shared> shared_;
  os::ThreadPool pool_;
};

}  // namespace jfs::net

#endif  // NET_LOOKUP_THREADS_H_
