#ifndef SIM_WORLD_THREADS_H_
#define SIM_WORLD_THREADS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "core/base/monitor.h"
#include "core/base/time.h"
#include "sim/world/world.h"

// Threads in virtual time, for sequential code. Each is a fiber: it has a stack of its own, and
// runs inside an event of the world until it waits. So runs stay deterministic. An exception that
// leaves a thread, such as a Violation, leaves that event.
namespace jfs::sim {

class Fiber;

// The threads of one process.
class Threads {
 public:
  explicit Threads(World* world) : world_(world) {}
  ~Threads() { Kill(); }
  Threads(const Threads&) = delete;
  Threads& operator=(const Threads&) = delete;

  // The thread begins in a later event.
  void Spawn(std::function<void()> body);
  // No thread runs before then.
  void PauseUntil(Micros until) { paused_until_ = until; }
  // Ends all threads, the youngest first, by unwinding their stacks. So destructors must not wait.
  // REQUIRES: the caller is not one of them.
  void Kill();
  bool empty() const { return fibers_.empty(); }

 private:
  friend class Fiber;

  World* const world_;
  Micros paused_until_;
  std::vector<std::shared_ptr<Fiber>> fibers_;
};

// Returns whether the calling thread is being killed. Its waits then return at once.
bool Unwinding();

// Lets the calling thread wait.
void Sleep(Duration time);

// A condition variable. It needs no mutex, because only one thread runs at a time.
class Signal {
 public:
  // Waits for Notify. Returns false if the deadline, which may be kNever, has passed.
  bool Wait(Micros deadline);
  // Waits until `condition` holds, and returns whether it does.
  template <typename Condition>
  bool Await(Micros deadline, const Condition& condition) {
    while (!condition() && Wait(deadline)) {
    }
    return condition();
  }
  // Wakes all threads that wait, in later events. Anybody may call it.
  void Notify();

 private:
  std::vector<std::pair<std::weak_ptr<Fiber>, uint64_t>> waiting_;  // with the number of the wait
};

class FiberMonitor final : public Monitor {
 public:
  void Lock() override {
    released_.Await(kNever, [this] { return !held_; });
    held_ = true;
  }
  void Unlock() override {
    held_ = false;
    released_.Notify();
  }
  bool WaitUntil(Micros deadline) override {
    Unlock();
    const bool in_time = changed_.Wait(deadline);
    Lock();
    return in_time;
  }
  void NotifyAll() override { changed_.Notify(); }

 private:
  bool held_ = false;
  Signal released_, changed_;
};

}  // namespace jfs::sim

#endif  // SIM_WORLD_THREADS_H_
