#include "sim/campaign/scenario.h"

#include <algorithm>

#include "core/base/concat.h"
#include "sim/campaign/mutant_list.h"
#include "sim/run/run.h"
#include "sim/run/shrink_run.h"

namespace jfs::sim {

std::optional<Violation> PlayScenario(const Scenario& scenario, Timeline* timeline) {
  if (!scenario.script) return RunSeed(scenario.options, nullptr, {.timeline = timeline}).violation;
  return raft_tier::Play(*scenario.script, SubjectOf(scenario.options), timeline).violation;
}

std::string CheckScenario(const Scenario& scenario) {
  const std::optional<Violation> seen = PlayScenario(scenario, nullptr);
  if (seen && seen->oracle != scenario.violates) {
    return Concat(seen->oracle, ": ", seen->text,
                  scenario.violates.empty() ? "" : "; it should violate " + scenario.violates);
  }
  if (!seen && !scenario.violates.empty()) return "it does not violate " + scenario.violates;
  if (NameOf(scenario.options.bugs).empty()) return "";
  Scenario fixed = {scenario.options, scenario.script};
  fixed.options.bugs = {};
  const std::string wrong = CheckScenario(fixed);
  return wrong.empty() ? "" : "without the planted bug: " + wrong;
}

Scenario ShrinkScenario(Scenario scenario, const OutOfTime& out_of_time) {
  if (scenario.script) {
    scenario.script = raft_tier::Shrink(*scenario.script, SubjectOf(scenario.options), out_of_time);
  } else {
    scenario.options = ShrinkRun(scenario.options, out_of_time);
  }
  return scenario;
}

std::string SummarizeScenario(const Scenario& scenario) {
  const RunOptions& options = scenario.options;
  std::string text;
  if (const auto& script = scenario.script) {
    const auto faults = std::count_if(script->actions.begin(), script->actions.end(),
                                      [](const auto& action) { return IsFault(action.verb); });
    text = Concat("Raft alone; masters: ", script->setup.masters,
                  ", actions: ", script->actions.size(), ", faults among them: ", faults,
                  ". Messages that no action names stay under way");
  } else {
    text = Concat("Tier ", NameOf(TierOf(options)),
                  "; seed: ", FormatRecipe({options.seed, options.branches}));
    if (const auto& schedule = options.schedule) {
      text += Concat(", faults: ", schedule->CountFaults(), ", calls: ", schedule->CountCalls());
    }
  }
  if (const auto mutant = FindMutant(NameOf(options.bugs)); mutant.ok()) {
    text += Concat(". Planted bug ", (*mutant)->name, ": ", (*mutant)->what);
  }
  return text + ".";
}

}  // namespace jfs::sim
