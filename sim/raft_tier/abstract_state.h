#ifndef SIM_RAFT_TIER_ABSTRACT_STATE_H_
#define SIM_RAFT_TIER_ABSTRACT_STATE_H_

#include <cstdint>

#include "sim/raft_tier/group.h"

namespace jfs::sim::raft_tier {

// Returns a number that is equal for groups in a similar situation. It tells for each master
// whether it leads or is corrupt, and how the end of its log relates to the committed entries and
// to the other logs. Names of masters, values of terms and indices, times and messages do not
// count. It knows nothing of any bug.
uint64_t AbstractStateOf(const Group& group);

}  // namespace jfs::sim::raft_tier

#endif  // SIM_RAFT_TIER_ABSTRACT_STATE_H_
