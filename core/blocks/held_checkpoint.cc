#include "core/blocks/held_checkpoint.h"

#include "core/base/status_macros.h"

namespace jfs::blocks {

absl::StatusOr<HoldCover> TakeHeldCheckpoint(BackupSteps* steps, bool from_leader,
                                             PlantedBugs bugs) {
  constexpr Duration kLongestPause = 4 * kSecond;
  // The first hold covers all garbage, and must be part of the checkpoint. A follower applies it
  // some time after the leader has answered.
  const std::optional<ns::Position> held = steps->Hold({});
  ns::Position taken;
  bool lags = true;
  for (Duration pause = kSecond; lags && pause <= kLongestPause; pause *= 2) {
    if (held && (!from_leader || pause > kSecond)) steps->Sleep(pause);
    JFS_ASSIGN_OR_RETURN(taken, steps->TakeCheckpoint());
    lags = held && taken < *held && !bugs.Has(PlantedBug::kD47BackupBeforeHold);
  }
  // A hold covers only objects that exist when it is placed.
  if (!steps->Hold(taken)) return HoldCover::kNone;
  return held && !lags ? HoldCover::kComplete : HoldCover::kLate;
}

}  // namespace jfs::blocks
