#ifndef SIM_OPERATOR_TIER_DAMAGED_MASTER_H_
#define SIM_OPERATOR_TIER_DAMAGED_MASTER_H_

#include <cstdint>
#include <span>

#include "absl/status/status.h"

#include "sim/cluster/process.h"

namespace jfs::sim {

// The one master of a cluster that has lost something it had promised to keep, until it is whole
// again.
class DamagedMaster {
 public:
  // It counts as damaged until `settles` at least. `committed` is the leader's commit index.
  DamagedMaster(Process* master, Micros settles, uint64_t committed)
      : master_(master), settles_(settles), committed_(committed) {}

  NodeId id() const { return master_->id(); }
  // Does what the error with which it has ended tells an operator to do. `led`: the other masters
  // have a leader.
  void FollowAdvice(const absl::Status& error, bool led) const;
  // Returns whether it is whole, or no longer among `members`. Call it every second.
  bool CheckRepaired(Micros now, std::span<Process* const> members);

 private:
  Process* master_;
  Micros settles_;
  uint64_t committed_;
  uint64_t examined_run_ = 0;  // the last run whose findings its disk has been told
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_DAMAGED_MASTER_H_
