#ifndef SERVER_MASTER_LATENCY_STEP_TIMES_H_
#define SERVER_MASTER_LATENCY_STEP_TIMES_H_

#include <array>
#include <cstddef>
#include <cstdint>

#include "core/base/time.h"
#include "net/http/status_server.h"

namespace jfs::master {

// How long the node takes to handle the events of a loop iteration. Heartbeats wait until that is
// over, so long steps cost the leadership. Reading the sockets is not included.
class StepTimes {
 public:
  void Add(Duration time);
  uint64_t count() const { return count_; }
  // Counts those above 300 ms.
  uint64_t slow() const { return count_ - up_to_[5]; }
  net::Metric Describe() const;

 private:
  // Upper bounds, in microseconds.
  static constexpr std::array<Duration, 8> kBounds = {
      1 * kMillisecond,   3 * kMillisecond,   10 * kMillisecond,   30 * kMillisecond,
      100 * kMillisecond, 300 * kMillisecond, 1000 * kMillisecond, 3000 * kMillisecond};

  std::array<uint64_t, kBounds.size()> up_to_ = {};  // steps that took at most so long
  uint64_t count_ = 0;
  Duration sum_ = 0;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_LATENCY_STEP_TIMES_H_
