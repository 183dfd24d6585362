#include "sim/operator_tier/damaged_master.h"

#include <algorithm>
#include <utility>

#include "sim/cluster/master_faults.h"

namespace jfs::sim {

void DamagedMaster::FollowAdvice(const absl::Status& error, bool led) const {
  if (absl::IsDataLoss(error)) master_->LoseDisks(DisksLost::kLog);
  if (absl::IsFailedPrecondition(error) && led) master_->LoseDisks(DisksLost::kBoth);
}

bool DamagedMaster::CheckRepaired(Micros now, std::span<Process* const> members) {
  if (std::ranges::count(members, master_) == 0) return !master_->running();
  if (master_->running() && !master_->status().corruption.empty() &&
      std::exchange(examined_run_, master_->run()) != master_->run()) {
    master_->disk().FoundCorruption(master_->status().corruption + " ");
  }
  if (now <= settles_ || !IsWhole(*master_, committed_, members)) return false;
  UndoDamage(master_);
  return true;
}

}  // namespace jfs::sim
