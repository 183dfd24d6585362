#include "core/net/liveness_check.h"

#include <algorithm>
#include <utility>

namespace jfs::net {

LivenessCheck::Action LivenessCheck::Check(const HostPort& master, Micros now) {
  constexpr Duration kMostGrowth = 8;
  if (now < deadline()) return Action::kWait;
  // The ping gets its whole time, also if this process was the one that stood still.
  since_ = now;
  if (!std::exchange(pinged_, true)) return Action::kPing;
  interval_ = std::min(2 * interval_, kMostGrowth * base_);
  suspect_ = master;
  return Action::kFailOver;
}

void LivenessCheck::OnServed(const HostPort& master) {
  if (!suspect_.has_value() || suspect_ == master) return;
  suspect_.reset();
  interval_ = base_;
}

}  // namespace jfs::net
