#ifndef CORE_NET_STALL_DETECTOR_H_
#define CORE_NET_STALL_DETECTOR_H_

#include <map>

#include "core/base/identity.h"
#include "core/base/time.h"

namespace jfs::net {

// Decides whether calls may be forwarded between this master and another one.
//
// A call can wait in the socket of a frozen or partitioned master until its client has given up, or
// until the retry cache has forgotten its twin. Nothing shows its age, so forwarding is suspended
// after a stall until such calls have been refused. Both sides check, because the clock of a paused
// virtual machine may not show the pause.
class StallDetector {
 public:
  // Longer than an election. A leader and its followers talk at least once a second.
  static constexpr Duration kStall = 3 * kSecond;
  static constexpr Duration kSuspension = 30 * kSecond;

  explicit StallDetector(Micros now) : anybody_{now}, followed_until_(now) {}

  // Call it for each payload, before that is handled. `leads` is about this master.
  void OnHeard(NodeId peer, bool leads, Micros now);
  bool AllowsForwarding(NodeId peer, Micros now) const;

 private:
  struct Contact {
    Micros heard;
    Micros suspended_until = {};
  };

  Contact anybody_;
  std::map<NodeId, Contact> followers_;
  Micros followed_until_;  // followers do not talk to each other
};

}  // namespace jfs::net

#endif  // CORE_NET_STALL_DETECTOR_H_
