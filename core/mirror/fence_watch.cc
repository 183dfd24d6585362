#include "core/mirror/fence_watch.h"

#include <utility>

#include "core/base/check.h"

namespace jfs::mirror {

void FenceWatch::Unlocked(Micros now) {
  if (std::exchange(may_be_locked_, false)) since_ = now;
}

bool FenceWatch::Saw(const Fence& fence, Micros begun, Micros ended) {
  CHECK(fence.state == FenceState::kOpen) << "the fence is already sealed";
  CHECK_LE(begun, ended);
  const bool unchanged = fence_.has_value() && *fence_ == fence;
  if (may_be_locked_ || !unchanged || ended - seen_last_ > longest_gap_) {
    fence_ = fence;
    since_ = ended;
  }
  seen_last_ = ended;
  // A read shows the fence as it was at some moment during the read. So count the shortest possible
  // time between the first read and this one.
  quiet_ = begun > since_ ? begun - since_ : 0;
  return quiet_ >= quiet_time_ && begun >= since_;
}

}  // namespace jfs::mirror
