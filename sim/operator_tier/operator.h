#ifndef SIM_OPERATOR_TIER_OPERATOR_H_
#define SIM_OPERATOR_TIER_OPERATOR_H_

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/cluster/run_config.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// The subject of a short run. Chance alone would take days to bring each procedure together with
// each rare fault.
struct Aim {
  std::string_view activity;  // a procedure or feature, as Probes::Overlap names it
  FaultKind fault;  // if the seed enables it, it is amplified and begins with the activity
  uint64_t procedure = 0, feature = 0;  // the activity's number in scenarios, or 0
};

// Odd seeds have an aim, and consecutive ones go through all activities.
std::optional<Aim> FindAim(uint64_t seed);
// Returns whether the run has what its fault needs to strike.
bool CanStrike(const Aim& aim, const RunConfig& config);

// The tier `operator` (docs/internals/simulator/operator-tier.md). An operator performs the
// manual's procedures in random order, abandons some, and makes plausible mistakes, while users
// keep files open. Throws a Violation whose text ends with the procedures so far.
void RunOperatorTier(World* world, Probes* probes, const RunConfig& config);

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_OPERATOR_H_
