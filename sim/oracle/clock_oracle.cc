#include "sim/oracle/clock_oracle.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"

#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// Clocks run at different rates, and what a master has heard of another clock gets old.
constexpr int64_t kToleranceMillis = 60'000;

int64_t Ahead(WallMillis wall, Micros now) {
  return static_cast<int64_t>(wall.value) - static_cast<int64_t>(now.value / kMillisecond);
}

}  // namespace

void ClockOracle::Shows(NodeId node, WallMillis wall, Micros now) {
  const int64_t ahead = Ahead(wall, now);
  const auto [at, first] = most_ahead_.try_emplace(node, ahead);
  if (!first) at->second = std::max(at->second, ahead);
}

void ClockOracle::Committed(uint64_t index, WallMillis wall, Micros now) {
  std::vector<int64_t> clocks;
  for (const auto& [node, ahead] : most_ahead_) clocks.push_back(ahead);
  if (clocks.size() < 2) return;
  std::sort(clocks.rbegin(), clocks.rend());
  const int64_t over = Ahead(wall, now) - clocks[1];
  if (over > kToleranceMillis) {
    Violate("clock", absl::StrCat("entry ", index, " has a time that is ", over / 1000,
                                  " s later than all clocks but one have ever shown"));
  }
}

void ClockOracle::Elapsed(uint64_t term, uint64_t millis, Micros now) {
  const auto known = terms_.find(term);
  if (known == terms_.end()) return;
  const uint64_t counted = known->second.counted_millis += millis;
  const uint64_t real = (now - known->second.began) / kMillisecond + 1;
  if (counted > real * 103 / 100 + 1) {
    Violate("clock", absl::StrCat("term ", term, " has added ", counted, " ms to the log time in ",
                                  real, " ms"));
  }
}

}  // namespace jfs::sim
