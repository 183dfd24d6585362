#ifndef SIM_RAFT_TIER_EXHAUST_H_
#define SIM_RAFT_TIER_EXHAUST_H_

#include <cstdint>
#include <functional>
#include <optional>

#include "sim/raft_tier/script.h"

namespace jfs::sim::raft_tier {

// The most that a run may have. Within that, messages arrive in any order or never, and writes end
// at any moment. Runs are Setup::timeless. They have no reads or snapshots.
struct Bound {
  uint64_t masters = 3;
  uint64_t ticks = 2;  // each begins a campaign, or a round of heartbeats
  uint64_t commands = 1;
  uint64_t crashes = 0;  // the master starts again
  uint64_t duplicates = 0;
  uint64_t link_messages = 1;  // see Setup
  bool instant_disks = false;  // see Setup
  uint64_t joining = 0;        // see Setup
  uint64_t leaving = 0;        // see Setup
  uint64_t lost_disks = 0;     // the master starts again
};

struct Exhausted {
  bool complete = false;  // all states were visited
  uint64_t states = 0;
  uint64_t transitions = 0;
  // A hash of all states and transitions. If a planted bug leaves it as it is, that bug changes
  // nothing within the bound.
  uint64_t digest = 0;
  std::optional<Script> failing;
};

// Visits every state within the bound, until an oracle is violated. It calls `go_on` now and then
// with the number of states, and gives up if that returns false. A state is known by a hash of 64
// bits, and costs 10 to 30 bytes of memory.
Exhausted Exhaust(const Bound& bound, const Subject& subject,
                  const std::function<bool(uint64_t states)>& go_on);

}  // namespace jfs::sim::raft_tier

#endif  // SIM_RAFT_TIER_EXHAUST_H_
