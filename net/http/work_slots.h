#ifndef NET_HTTP_WORK_SLOTS_H_
#define NET_HTTP_WORK_SLOTS_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

namespace jfs::net {

// Bounds the requests that are being served, and keeps from each owner an eighth of what the others
// have left, so that one more finds room. Thread-safe.
class WorkSlots {
 public:
  // A place. It is free again when the last copy is gone, which may be after the WorkSlots.
  using Slot = std::shared_ptr<const void>;

  // The thread that frees a place calls `on_free`.
  WorkSlots(size_t count, std::function<void()> on_free);

  // Returns null if `owner` has to wait.
  Slot TryTake(const std::string& owner);

 private:
  struct State;
  const std::shared_ptr<State> state_;
};

}  // namespace jfs::net

#endif  // NET_HTTP_WORK_SLOTS_H_
