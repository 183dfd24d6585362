#ifndef SIM_OPERATOR_TIER_META_DIRECTORY_DRILL_H_
#define SIM_OPERATOR_TIER_META_DIRECTORY_DRILL_H_

#include "sim/world/dice.h"

namespace jfs::sim {

// Starts, restores, rescues and resets a master on one meta directory, and puts old copies back,
// with crashes between any two calls. One small file each stands for the log and the state. Throws
// a Violation if a master would run on half a restore, or vote with an old copy, or if a command
// cannot be repeated. It takes no virtual time.
void DrillMetaDirectory(World* world, Dice dice);

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_META_DIRECTORY_DRILL_H_
