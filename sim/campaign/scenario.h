#ifndef SIM_CAMPAIGN_SCENARIO_H_
#define SIM_CAMPAIGN_SCENARIO_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "sim/cluster/run_config.h"
#include "sim/explain/shrink.h"
#include "sim/explain/timeline.h"
#include "sim/oracle/violation.h"
#include "sim/raft_tier/script.h"

namespace jfs::sim {

// One run of any tier, as a file keeps it. docs/internals/simulator/failing-runs.md describes the
// text.
struct Scenario {
  // With a script, the run is one of the Raft tier, and only `bugs` and `core_checks` count here.
  RunOptions options;
  std::optional<raft_tier::Script> script;
  std::string violates;  // the oracle that is expected to complain; empty: none
};

inline raft_tier::Subject SubjectOf(const RunOptions& options) {
  return {options.bugs, options.core_checks};
}

// `timeline` can be null.
std::optional<Violation> PlayScenario(const Scenario& scenario, Timeline* timeline);

// Returns what is wrong, or "". The scenario must violate what it says. If it has a planted bug,
// it must also pass without it.
std::string CheckScenario(const Scenario& scenario);

// REQUIRES: the scenario fails.
Scenario ShrinkScenario(Scenario scenario, const OutOfTime& out_of_time);

// Returns a sentence that says which run this is, and how long.
std::string SummarizeScenario(const Scenario& scenario);

std::string FormatScenario(const Scenario& scenario);
// InvalidArgument, with the number of the line.
absl::StatusOr<Scenario> ParseScenario(std::string_view text);

}  // namespace jfs::sim

#endif  // SIM_CAMPAIGN_SCENARIO_H_
