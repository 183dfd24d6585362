#ifndef SERVER_MASTER_CPU_WATCH_H_
#define SERVER_MASTER_CPU_WATCH_H_

#include <cstdint>
#include <string>
#include <utility>

namespace jfs::master {

// Finds out whether CPUs are short, from the kernel's account of one thread (proc(5),
// schedstat). Always use it on that thread.
class CpuWatch {
 public:
  explicit CpuWatch(std::string path = "/proc/thread-self/schedstat") : path_(std::move(path)) {}

  // Returns whether, since the last call, the thread has waited for a CPU at least half as
  // long as it has run. False if the kernel does not tell.
  bool Look();

 private:
  std::string path_;
  uint64_t ran_ = 0, waited_ = 0;  // nanoseconds
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_CPU_WATCH_H_
