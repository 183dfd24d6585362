#ifndef CORE_BASE_MONITOR_H_
#define CORE_BASE_MONITOR_H_

#include "core/base/time.h"

namespace jfs {

// A mutex with one condition variable, for sequential code that runs on real threads and on the
// simulator's.
class Monitor {
 public:
  virtual ~Monitor() = default;
  virtual void Lock() = 0;
  virtual void Unlock() = 0;
  // Releases the lock until NotifyAll, or until the deadline, which may be kNever. May also return
  // for no reason. Returns false if the deadline has passed. REQUIRES: the lock is held.
  virtual bool WaitUntil(Micros deadline) = 0;
  virtual void NotifyAll() = 0;
};

class MonitorLock {
 public:
  explicit MonitorLock(Monitor& monitor) : monitor_(monitor) { monitor_.Lock(); }
  ~MonitorLock() { monitor_.Unlock(); }
  MonitorLock(const MonitorLock&) = delete;
  MonitorLock& operator=(const MonitorLock&) = delete;

  // Waits until `condition` holds.
  template <typename Condition>
  void Await(const Condition& condition) const {
    while (!condition()) monitor_.WaitUntil(kNever);
  }

 private:
  Monitor& monitor_;
};

}  // namespace jfs

#endif  // CORE_BASE_MONITOR_H_
