#ifndef NET_EVENT_LOOP_H_
#define NET_EVENT_LOOP_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "os/unique_fd.h"

// One thread that waits for sockets, timers, signals and other threads with epoll.
//
// The loop works in iterations. An iteration does this:
//   1. wait until something is ready
//   2. call what is ready: sockets, then tasks from other threads, then due timers
//   3. call the end-of-iteration hooks
//   4. flush every connection that has output
// So calls that arrive together are handled together, and each socket is written once per
// iteration.
namespace jfs::net {

// Gets a call from the loop when its descriptor is ready.
class Pollable {
 public:
  virtual ~Pollable() = default;
  // `events` are the ones of epoll_wait. The function may remove any descriptor, also its own.
  virtual void OnReady(uint32_t events) = 0;
};

// Something that has bytes to write at the end of an iteration.
class Flushable {
 public:
  virtual ~Flushable() = default;
  virtual void OnFlush() = 0;
};

// Threads: any thread may call Post() and Stop(). Everything else belongs to the thread that runs
// the loop, or that will run it.
class EventLoop {
 public:
  struct TimerId {
    Micros at;
    uint64_t number = 0;  // 0: no timer
    friend auto operator<=>(const TimerId&, const TimerId&) = default;
  };

  static absl::StatusOr<std::unique_ptr<EventLoop>> Create();
  ~EventLoop();
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;

  // Returns the time of CLOCK_BOOTTIME.
  static Micros Now();

  // Watches `fd`, level-triggered. `pollable` must live until Remove. A descriptor can be added
  // once.
  absl::Status Add(int fd, uint32_t events, Pollable* pollable);
  void Modify(int fd, uint32_t events);
  // Stops watching `fd`. No call for it follows, not even one that was due in this iteration.
  void Remove(int fd);

  // Calls `task` once, at `at` or later. If `at` has passed, the task runs in the next iteration.
  TimerId At(Micros at, std::function<void()> task);
  TimerId After(Duration delay, std::function<void()> task) {
    return At(Now() + delay, std::move(task));
  }
  // Cancels a timer. Does nothing for one that has run, or for TimerId{}.
  void Cancel(TimerId timer);

  // Runs `task` on the loop's thread, in this iteration or the next. Any thread may call this.
  // Tasks from one thread run in order. Tasks that have not run when the loop is destroyed never
  // run.
  void Post(std::function<void()> task);

  // Calls `hook` at the end of every iteration. Hooks run in the order of their registration.
  void AtIterationEnd(std::function<void()> hook);
  // Calls flushable->OnFlush() once after the hooks of this iteration.
  void FlushThisIteration(Flushable* flushable);
  void CancelFlush(Flushable* flushable);
  // Keeps `object` alive until the end of this iteration, because its functions may still be on the
  // stack.
  void Dispose(std::shared_ptr<void> object);
  // Takes a socket that is not watched, and closes it after its peer has. A plain close resets the
  // connection if input is unread or still arrives, and the peer may lose the last response. At
  // most kMostLingering sockets wait, for kLingerTimeout each.
  void CloseGracefully(os::UniqueFd socket);
  static constexpr size_t kMostLingering = 32;
  static constexpr Duration kLingerTimeout = 2 * kSecond;

  // Blocks the signals for this thread, and calls `task` with each one that arrives. Call it before
  // other threads start: they inherit the blocked signals.
  absl::Status HandleSignals(const std::vector<int>& signals, std::function<void(int)> task);

  // Runs iterations until Stop().
  void Run();
  // Runs one iteration. Waits at most `max_wait`; kNever.value means no limit.
  void RunOnce(Duration max_wait);
  // Makes Run return after the present iteration. Any thread may call this, also from inside the
  // loop.
  void Stop();

  // A buffer for reading from sockets. All connections share it, so an idle connection needs none.
  char* read_buffer() { return read_buffer_.get(); }
  static constexpr size_t kReadBufferBytes = 256 << 10;

  uint64_t iterations() const { return iterations_; }

 private:
  struct Registration {
    Pollable* pollable = nullptr;
    uint32_t generation = 0;
  };
  class WakeUp;
  class Signals;
  class Lingering;

  explicit EventLoop(int epoll_fd);
  void Wait(Duration max_wait);
  void RunPosted();
  void RunTimers();
  void EndIteration();
  void EndLingering(TimerId timeout);

  const int epoll_fd_;
  std::vector<Registration> registrations_;  // by descriptor
  std::map<TimerId, std::function<void()>> timers_;
  uint64_t next_timer_ = 1;
  std::vector<std::function<void()>> hooks_;
  std::vector<Flushable*> flush_;
  std::vector<std::shared_ptr<void>> disposed_;
  std::unique_ptr<char[]> read_buffer_;
  uint64_t iterations_ = 0;

  std::unique_ptr<WakeUp> wake_up_;
  std::unique_ptr<Signals> signals_;
  std::map<TimerId, std::unique_ptr<Lingering>> lingering_;  // by their timeouts

  std::mutex mutex_;
  std::vector<std::function<void()>> posted_;  // guarded by mutex_
  bool woken_ = false;                         // guarded by mutex_
  bool stop_ = false;                          // guarded by mutex_
};

}  // namespace jfs::net

#endif  // NET_EVENT_LOOP_H_
