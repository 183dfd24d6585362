#include "core/blocks/slow_watch.h"

#include <algorithm>

namespace jfs::blocks {

bool SlowWatch::Count(Micros now, Duration latency, Duration allowed) {
  constexpr uint32_t kMostStrikes = 12, kStrikesPerSlowOperation = 2;
  if (!remembers(now)) *this = SlowWatch();
  last_sample_ = now;
  if (latency <= allowed) {
    if (strikes_ > 0) --strikes_;
  } else if (last_strike_ + latency <= now) {
    // Concurrent operations have waited for the same thing.
    last_strike_ = now;
    strikes_ = std::min(strikes_ + kStrikesPerSlowOperation, kMostStrikes);
  }
  if (strikes_ != (slow_ ? 0 : kMostStrikes)) return false;
  slow_ = !slow_;
  return true;
}

}  // namespace jfs::blocks
