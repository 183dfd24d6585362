#ifndef CORE_NET_LIVENESS_CHECK_H_
#define CORE_NET_LIVENESS_CHECK_H_

#include <cstdint>
#include <optional>

#include "core/base/time.h"
#include "core/net/host_port.h"

namespace jfs::net {

// Tells a master that is frozen or cut off from one that is slow with a call. Neither closes its
// connection, but only the second responds to a ping. It has no clock or socket of its own.
class LivenessCheck {
 public:
  // A master that has owed a response for `interval` is pinged, and gets as long again.
  explicit LivenessCheck(Duration interval) : base_(interval), interval_(interval) {}

  // Restarts the wait: a connection attempt begins, or the master has sent something, or it gets a
  // call while it owes no other response.
  void Reset(Micros now) {
    since_ = now;
    pinged_ = false;
  }

  enum class Action : uint8_t { kWait, kPing, kFailOver };
  // Call it while `master` owes a response, at deadline() or earlier.
  Action Check(const HostPort& master, Micros now);
  Micros deadline() const { return since_ + interval_; }

  // `master` has served a call.
  void OnServed(const HostPort& master);

 private:
  Duration base_;
  // It doubles with each failover, until another master serves. So a client that was wrong about a
  // congested leader gives it more time.
  Duration interval_;
  std::optional<HostPort> suspect_;  // of the last failover
  Micros since_;
  bool pinged_ = false;
};

}  // namespace jfs::net

#endif  // CORE_NET_LIVENESS_CHECK_H_
