#ifndef OS_TESTING_THREAD_SHORTAGE_H_
#define OS_TESTING_THREAD_SHORTAGE_H_

#include <pthread.h>

#include <cstddef>

#include "core/base/check.h"

namespace jfs {

// While it lives, the process cannot start a thread. It asks for stacks that cannot be mapped,
// because RLIMIT_NPROC does not bind root.
class ThreadShortage {
 public:
  ThreadShortage() : usual_(ExchangeStackSize(size_t{1} << 60)) {}
  ~ThreadShortage() { ExchangeStackSize(usual_); }
  ThreadShortage(const ThreadShortage&) = delete;
  ThreadShortage& operator=(const ThreadShortage&) = delete;

 private:
  static size_t ExchangeStackSize(size_t bytes) {
    pthread_attr_t attributes;
    size_t before = 0;
    CHECK(pthread_getattr_default_np(&attributes) == 0 &&
          pthread_attr_getstacksize(&attributes, &before) == 0 &&
          pthread_attr_setstacksize(&attributes, bytes) == 0 &&
          pthread_setattr_default_np(&attributes) == 0);
    pthread_attr_destroy(&attributes);
    return before;
  }

  const size_t usual_;
};

}  // namespace jfs

#endif  // OS_TESTING_THREAD_SHORTAGE_H_
