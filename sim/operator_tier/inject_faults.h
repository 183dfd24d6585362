#ifndef SIM_OPERATOR_TIER_INJECT_FAULTS_H_
#define SIM_OPERATOR_TIER_INJECT_FAULTS_H_

#include "sim/operator_tier/deployment.h"
#include "sim/operator_tier/rack.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Gives each machine its chance to crash, stall or be cut off. Call it every second. The faults of
// single requests and messages come from the simulated stores and networks themselves.
void InjectFaults(World* world, Probes* probes, Deployment* masters);
void InjectFaults(World* world, Rack* rack);
void InjectFaults(World* world, BlockStore* store);

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_INJECT_FAULTS_H_
