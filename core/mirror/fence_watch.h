#ifndef CORE_MIRROR_FENCE_WATCH_H_
#define CORE_MIRROR_FENCE_WATCH_H_

#include <optional>

#include "core/base/time.h"
#include "core/mirror/fence.h"

namespace jfs::mirror {

// Decides from repeated looks at an open fence whether its writer has stopped. Only this master's
// monotonic clock counts, not the times of the writer or of the service.
class FenceWatch {
 public:
  FenceWatch(Duration quiet_time, Duration longest_gap)
      : quiet_time_(quiet_time), longest_gap_(longest_gap) {}

  // Takes the result of a read that began and ended at these times. It showed an open fence.
  // Returns whether the fence has not changed for the quiet time. If two reads are more than
  // `longest_gap` apart, the wait starts again: while this master could not reach the
  // service, a living writer may not have reached it either.
  bool Saw(const Fence& fence, Micros begun, Micros ended);
  // The time between these calls does not count as quiet. A transaction of a dead leader locks the
  // fence for a minute, in which its live successor cannot change it either.
  void MayBeLocked() { may_be_locked_ = true; }
  void Unlocked(Micros now);
  // Returns when a read must begin to show that the quiet time is over.
  Micros due() const { return since_ + quiet_time_; }

  // These return the last fence that was read, if any, and for how long it has not changed.
  const std::optional<Fence>& fence() const { return fence_; }
  Duration quiet() const { return quiet_; }

 private:
  const Duration quiet_time_, longest_gap_;
  std::optional<Fence> fence_;
  Micros since_;      // end of the first look at this fence
  Micros seen_last_;  // end of the last one
  Duration quiet_ = 0;
  bool may_be_locked_ = false;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_FENCE_WATCH_H_
