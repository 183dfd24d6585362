#ifndef CORE_NODE_WRITE_WEIGHT_H_
#define CORE_NODE_WRITE_WEIGHT_H_

#include <cstdint>

#include "core/ns/api/request.h"

namespace jfs::node {

// How much work one user may have between the leader's queue and the state machine, in the unit of
// WeightOf. The log is FIFO, so this bounds how long a command of another user waits.
inline constexpr uint64_t kWriteShare = 1024;

// Estimates what a command costs to apply: 1 for a usual one, and at most kWriteShare.
uint64_t WeightOf(const ns::Operation& operation);

}  // namespace jfs::node

#endif  // CORE_NODE_WRITE_WEIGHT_H_
