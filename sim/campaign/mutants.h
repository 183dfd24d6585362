#ifndef SIM_CAMPAIGN_MUTANTS_H_
#define SIM_CAMPAIGN_MUTANTS_H_

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/planted_bug.h"
#include "sim/cluster/run_config.h"
#include "sim/run/run.h"
#include "sim/world/fault.h"

namespace jfs::sim {

// One planted bug: its switch, and the faults that expose it. Without these faults it should stay
// hidden. Sources: docs/mutants.md.
struct Mutant {
  PlantedBug bug;
  std::string_view name;  // number in docs/mutants.md, e.g. "R03"
  std::string_view what;
  std::vector<FaultKind> exposed_by;  // empty: needs no fault at all
  Backend backend = Backend::kRaft;   // of the runs that look for it
};

const std::vector<Mutant>& Mutants();
// Finds a planted bug by its exact name, for example "R03" or "canary". Returns null if there is
// none.
const Mutant* FindMutant(std::string_view name);

struct MutantOptions {
  std::vector<std::string> only;  // names; empty: all but the canary
  int jobs = 1;
  uint64_t bases = 5;
  uint64_t seeds_per_base = 1000;
  uint64_t control_seeds = 200;
  // Runs one seed in a process of its own. Tests of this table replace it.
  std::function<RunResult(const RunOptions&)> run = [](const RunOptions& one) {
    return RunSeed(one, nullptr);
  };
};

// Runs every planted bug and prints a table. For each bug the table says:
// - how many seeds each base needed until an oracle saw the bug, and which oracle it was
// - whether the bug is also seen when core's own checks are off
// - whether it survives without the faults that expose it
// A seed that also fails without the planted bug does not count; such seeds are listed at the end.
// Returns 0, or 1 if there were such seeds, or 2 if a name is unknown.
int RunMutants(const MutantOptions& options, std::ostream& out);

}  // namespace jfs::sim

#endif  // SIM_CAMPAIGN_MUTANTS_H_
