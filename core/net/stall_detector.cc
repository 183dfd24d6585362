#include "core/net/stall_detector.h"

#include <algorithm>

namespace jfs::net {

void StallDetector::OnHeard(NodeId peer, bool leads, Micros now) {
  if (now > anybody_.heard + kStall) anybody_.suspended_until = now + kSuspension;
  anybody_.heard = now;
  if (!leads) {
    followed_until_ = now;
    return;
  }
  Contact& follower = followers_[peer];
  if (now > std::max(follower.heard, followed_until_) + kStall)
    follower.suspended_until = now + kSuspension;
  follower.heard = now;
}

bool StallDetector::AllowsForwarding(NodeId peer, Micros now) const {
  if (now > anybody_.heard + kStall || now < anybody_.suspended_until) return false;
  const auto follower = followers_.find(peer);
  return follower == followers_.end() || now >= follower->second.suspended_until;
}

}  // namespace jfs::net
