#ifndef SIM_RAFT_TIER_SCRIPT_H_
#define SIM_RAFT_TIER_SCRIPT_H_

#include <optional>
#include <vector>

#include "sim/explain/shrink.h"
#include "sim/explain/timeline.h"
#include "sim/oracle/violation.h"
#include "sim/raft_tier/action.h"
#include "sim/raft_tier/setup.h"

namespace jfs::sim::raft_tier {

// A run, action by action. Unlike a recipe, it keeps its meaning when the explorer changes.
struct Script {
  Setup setup;
  std::vector<Action> actions;
  bool heals = false;  // at the end: see Heal
};

struct Played {
  std::optional<Violation> violation;
  Script script;  // what has really happened
};

// Does the actions, and skips those that are not possible. `timeline` can be null.
// REQUIRES, like all that runs a Group: InstallCheckHandler() was called.
Played Play(const Script& script, const Subject& subject, Timeline* timeline);

// Returns a shorter and simpler script that violates the same oracle. REQUIRES: `script` fails.
Script Shrink(const Script& script, const Subject& subject, const OutOfTime& out_of_time);

}  // namespace jfs::sim::raft_tier

#endif  // SIM_RAFT_TIER_SCRIPT_H_
