#ifndef SERVER_MASTER_LATENCY_WRITE_TIMES_H_
#define SERVER_MASTER_LATENCY_WRITE_TIMES_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "core/base/time.h"
#include "net/http/status_server.h"

namespace jfs::master {

// How long changes take: from the moment at which the node gets a command until it has the answer.
class WriteTimes {
 public:
  void Add(Duration time);
  // Counts those above half a second.
  uint64_t slow() const { return slow_; }

  // Returns the time in seconds that 99 % of the changes since the last call took at most. It is up
  // to a fifth too high. Returns nothing if there were none.
  std::optional<double> TakeP99();
  net::Metric Describe() const;

 private:
  // The bounds double with every fourth bucket, from 125 µs to 33 s. The last bucket has none.
  static constexpr size_t kBuckets = 74;
  static double BoundOf(size_t bucket);

  std::array<uint64_t, kBuckets> counts_ = {}, taken_ = {};
  Duration sum_ = 0;
  uint64_t slow_ = 0;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_LATENCY_WRITE_TIMES_H_
