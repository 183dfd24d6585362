#ifndef SIM_OPERATOR_TIER_LEFTOVERS_H_
#define SIM_OPERATOR_TIER_LEFTOVERS_H_

#include <string>

#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/deployment.h"
#include "sim/operator_tier/rack.h"

// The oracle for leaks: once all files are deleted, the background tasks must free everything.
namespace jfs::sim {

// Deletes all schedules, snapshots and files.
void DeleteEverything(const Production& cluster);

// Names something that still occupies the masters, the staging disks or the block store, or returns
// an empty text. Files in lost+found do not count, nor do objects that another cluster may need.
std::string FindLeftover(const Deployment& masters, const Rack& rack);

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_LEFTOVERS_H_
