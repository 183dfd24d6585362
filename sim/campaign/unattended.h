#ifndef SIM_CAMPAIGN_UNATTENDED_H_
#define SIM_CAMPAIGN_UNATTENDED_H_

#include <functional>
#include <iosfwd>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "sim/cluster/run_config.h"

namespace jfs::sim {

struct UnattendedOptions {
  std::string directory;  // is created if necessary; for one campaign at a time
  double hours = 1;
  int jobs = 1;
  std::vector<Tier> tiers;  // not empty, and without Tier::kRaft
  bool all_tiers = false;   // then a long campaign must reach the limit of each knob
  uint64_t first_seed = 1;  // of a new directory
  PlantedBugs bugs;
  double shrink_seconds = 60;  // of CPU time, for each group of failures
  // True: end after the runs that are under way.
  std::function<bool()> stopped = [] { return false; };
};

// Runs seeds that the directory has not seen, in rounds of one tier each, and shrinks one failure
// of each group. It saves its Ledger and index.html after each round. Returns the exit code, which
// is 0 unless a group is open or a limit was never reached, or an error of a file.
absl::StatusOr<int> RunUnattended(const UnattendedOptions& options, std::ostream& out);

}  // namespace jfs::sim

#endif  // SIM_CAMPAIGN_UNATTENDED_H_
