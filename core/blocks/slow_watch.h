#ifndef CORE_BLOCKS_SLOW_WATCH_H_
#define CORE_BLOCKS_SLOW_WATCH_H_

#include <cstdint>

#include "core/base/time.h"

namespace jfs::blocks {

// Decides from latencies whether a disk, a peer or a store is slow. One stall, however long, does
// not count, but a slow third of the operations does. Not thread-safe.
class SlowWatch {
 public:
  // What is slow is avoided. So after this time without a sample, it gets a new chance.
  static constexpr Duration kMemory = 5 * 60 * kSecond;

  // An operation may take `latency`, plus the time for its bytes at `bytes_per_second`.
  struct Limit {
    Duration latency = 0;
    uint64_t bytes_per_second = 1;
    Duration For(uint64_t bytes) const { return latency + bytes * kSecond / bytes_per_second; }
  };
  // A DataNode warns at the same latency.
  static constexpr Limit kDiskOrPeer = {300 * kMillisecond, 10 << 20};
  static constexpr Limit kStore = {kSecond, 1 << 20};

  // Takes an operation that has ended `now`. Returns whether slow() has changed by it.
  bool Count(Micros now, Duration latency, Duration allowed);
  bool slow(Micros now) const { return slow_ && remembers(now); }
  // Returns whether it differs from a new one.
  bool remembers(Micros now) const { return strikes_ > 0 && now < last_sample_ + kMemory; }

 private:
  // Slow operations raise it, and fast ones lower it. From its limit back to 0, `slow_` is set.
  uint32_t strikes_ = 0;
  bool slow_ = false;
  Micros last_sample_, last_strike_;
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_SLOW_WATCH_H_
