#ifndef SIM_CAMPAIGN_CAMPAIGN_H_
#define SIM_CAMPAIGN_CAMPAIGN_H_

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <string>
#include <vector>

#include "sim/cluster/run_config.h"
#include "sim/run/run.h"
#include "sim/world/probes.h"

namespace jfs::sim {

struct CampaignOptions {
  uint64_t first_seed = 1;
  uint64_t last_seed = 1;
  std::vector<uint64_t> chosen_seeds = {};  // if there are any, they replace that range
  RunOptions run;                           // without seed
  int jobs = 1;
  bool splits = false;   // see Splitter
  uint64_t minutes = 0;  // start no new seed after this time; 0: no limit
  // Asked before each seed. True: start no more.
  std::function<bool()> stopped = [] { return false; };
  // A campaign of this many seeds or more fails if a probe was never hit.
  uint64_t seeds_to_hit_all_probes = 1000;
};

struct CampaignResult {
  uint64_t passed = 0;
  std::vector<Failure> failures;  // by seed
  Probes probes;
  uint64_t virtual_micros = 0, wall_micros = 0, run_micros = 0;  // run: summed over all jobs
  uint64_t events = 0, acknowledged = 0, branches = 0;
  // A hash over the event hashes of all runs, in any order. It is the same for equal seeds, for any
  // number of jobs and any compiler.
  uint64_t fingerprint = 0;
};

// Runs the seeds. Writes the progress to `out`, and each failure as it comes.
CampaignResult RunCampaign(const CampaignOptions& options, std::ostream& out);

// Prints the table of probes, the failing seeds with the commands that replay them, and the last
// line `N passed, N failed`. Returns the exit code: 0 if nothing failed.
int ReportCampaign(const CampaignOptions& options, const CampaignResult& result, std::ostream& out);

}  // namespace jfs::sim

#endif  // SIM_CAMPAIGN_CAMPAIGN_H_
