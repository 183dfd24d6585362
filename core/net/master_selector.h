#ifndef CORE_NET_MASTER_SELECTOR_H_
#define CORE_NET_MASTER_SELECTOR_H_

#include <cstdint>
#include <memory>
#include <vector>

#include "core/base/random.h"
#include "core/base/time.h"
#include "core/net/liveness_check.h"
#include "core/net/master_list.h"

namespace jfs::net {

// Decides which master one client connection goes to, and when it fails over. Not thread-safe.
class MasterSelector {
 public:
  struct Options {
    std::vector<HostPort> addresses = {};  // at least one, unless `masters` is set
    // Replaces `addresses`. The selectors that share it tell each other where the leader is.
    std::shared_ptr<MasterList> masters = nullptr;
    Duration backoff_base = 50 * kMillisecond, backoff_max = 2 * kSecond;
    Duration ping_interval = kSecond;  // see LivenessCheck
    // A client tries the other addresses once a master has asked it to retry for this long. 0:
    // never.
    Duration retry_timeout = 0;
  };

  // `seed` is for the jitter of backoffs.
  MasterSelector(Options options, uint64_t seed);

  const HostPort& current() const { return options_.addresses[current_]; }
  size_t address_count() const { return options_.addresses.size(); }
  uint64_t failovers() const { return failovers_; }
  // The earliest time for the next connection attempt.
  Micros not_before() const { return not_before_; }
  // Returns false if current() has left the list while this client was idle.
  bool IsListed() const;

  // Call it before an idle client sends a call. Returns true if current() has changed.
  bool FollowLeader();
  // Moves on to the next address. It backs off only after all have been tried.
  void FailOver(Micros now);
  // current() has served a call.
  void OnServed();
  // current() has asked for a retry. Returns true if the client should fail over instead.
  bool OnRetry(Micros now);
  // Returns the pause before retry number `n`: exponential, times a factor from 0.5 to 1.5.
  Duration Backoff(uint32_t n);

  // As in LivenessCheck. A sole address is never left, so its deadline is kNever.
  void ResetLiveness(Micros now) { liveness_.Reset(now); }
  LivenessCheck::Action CheckLiveness(Micros now);
  Micros liveness_deadline() const { return address_count() > 1 ? liveness_.deadline() : kNever; }

 private:
  Options options_;
  Random random_;
  LivenessCheck liveness_;
  size_t current_ = 0;
  uint32_t failures_ = 0;  // in a row, without a response in between
  uint64_t failovers_ = 0;
  Micros failing_since_, not_before_;
  Micros retrying_since_ = kNever;
};

}  // namespace jfs::net

#endif  // CORE_NET_MASTER_SELECTOR_H_
