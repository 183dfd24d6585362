#ifndef SIM_CAMPAIGN_RAFT_CAMPAIGN_H_
#define SIM_CAMPAIGN_RAFT_CAMPAIGN_H_

#include <iosfwd>

#include "sim/campaign/campaign.h"

namespace jfs::sim {

// Makes as many runs of the Raft tier as `options` has seeds, in searches of up to 100,000 runs.
// Each search ends at its first failure. Prints the progress, what the runs did, and the last line
// `N passed, N failed`. Returns the exit code: 0 if nothing failed.
int RunRaftCampaign(const CampaignOptions& options, std::ostream& out);

}  // namespace jfs::sim

#endif  // SIM_CAMPAIGN_RAFT_CAMPAIGN_H_
