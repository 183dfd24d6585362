#ifndef NET_THREAD_MONITOR_H_
#define NET_THREAD_MONITOR_H_

#include <memory>

#include "core/base/monitor.h"

namespace jfs::net {

// Returns a monitor for the threads of this process. Deadlines are by EventLoop::Now.
std::unique_ptr<Monitor> NewThreadMonitor();

}  // namespace jfs::net

#endif  // NET_THREAD_MONITOR_H_
