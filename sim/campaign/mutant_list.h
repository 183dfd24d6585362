#ifndef SIM_CAMPAIGN_MUTANT_LIST_H_
#define SIM_CAMPAIGN_MUTANT_LIST_H_

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "sim/cluster/run_config.h"
#include "sim/world/fault.h"

namespace jfs::sim {

// Sets what a run needs in this tier. Unimplemented: this program lacks it.
absl::Status SetTier(Tier tier, RunOptions* run);
// The reverse. Options alone do not tell the Raft tier from whole clusters.
Tier TierOf(const RunOptions& run);
std::optional<Tier> FindTier(std::string_view name);

// One planted bug: its switch, and the faults that expose it in a whole cluster. Without these
// faults it should stay hidden. Sources: docs/internals/simulator/planted-bugs.md.
struct Mutant {
  PlantedBug bug;
  std::string_view name;  // number in docs/internals/simulator/planted-bugs.md, e.g. "R03"
  std::string_view what;
  std::vector<FaultKind> exposed_by;  // empty: needs no fault at all
  Tier tier = Tier::kCluster;         // that looks for it
};

const std::vector<Mutant>& Mutants();
// Finds a planted bug by its exact name, for example "R03" or "canary". NotFound otherwise.
absl::StatusOr<const Mutant*> FindMutant(std::string_view name);
// Returns that name, or "" if no bug is planted.
std::string_view NameOf(PlantedBugs bugs);

}  // namespace jfs::sim

#endif  // SIM_CAMPAIGN_MUTANT_LIST_H_
