#ifndef SIM_RAFT_TIER_EXPLORER_H_
#define SIM_RAFT_TIER_EXPLORER_H_

#include <array>
#include <cstdint>
#include <optional>

#include "core/base/random.h"
#include "sim/raft_tier/action.h"
#include "sim/raft_tier/group.h"

namespace jfs::sim::raft_tier {

// Picks actions at random. The seed also decides how likely each verb is, and switches some off.
// Faults come by the step and not by the second, so short phases of the protocol get their share.
class Explorer {
 public:
  Explorer(uint64_t seed, const Setup& setup);

  // Returns an action that is probably possible.
  Action Pick(const Group& group);

 private:
  void DrawNeglect(const Group& group);
  std::optional<Action> PickWork(const Group& group);
  Action PickEvent(const Group& group);

  Random random_;
  std::array<uint32_t, kVerbs> weights_{};  // of events
  uint32_t all_weights_ = 0;
  // One pick in so many is an event although there is work, or draws the neglect again.
  uint64_t event_interval_;
  uint64_t neglect_interval_;
  bool in_order_;  // each link is a queue
  bool loses_;     // neglected messages are lost, and do not wait
  // A bit for each master. Messages between the two sides are neglected, and so are these disks.
  uint64_t side_ = 0;
  uint64_t stalled_disks_ = 0;
  uint64_t bridges_ = 0;  // a bit for each link that works although it joins the sides
};

}  // namespace jfs::sim::raft_tier

#endif  // SIM_RAFT_TIER_EXPLORER_H_
