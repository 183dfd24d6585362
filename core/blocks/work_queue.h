#ifndef CORE_BLOCKS_WORK_QUEUE_H_
#define CORE_BLOCKS_WORK_QUEUE_H_

#include <cstddef>
#include <memory>
#include <optional>
#include <set>

#include "core/blocks/env.h"

namespace jfs::blocks {

// Hints for a background thread. Each is kept once, and those above the limit are dropped. Any
// thread may call any function.
template <typename Item>
class WorkQueue {
 public:
  WorkQueue(Env* env, size_t limit) : limit_(limit), monitor_(env->NewMonitor()) {}

  void Add(const Item& item) {
    const MonitorLock lock(*monitor_);
    if (items_.size() < limit_) items_.insert(item);
  }

  std::optional<Item> Take() {
    const MonitorLock lock(*monitor_);
    if (items_.empty()) return std::nullopt;
    return items_.extract(items_.begin()).value();
  }

 private:
  const size_t limit_;
  const std::unique_ptr<Monitor> monitor_;
  std::set<Item> items_;
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_WORK_QUEUE_H_
