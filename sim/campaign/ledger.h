#ifndef SIM_CAMPAIGN_LEDGER_H_
#define SIM_CAMPAIGN_LEDGER_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "sim/campaign/campaign.h"

namespace jfs::sim {

// What an unattended campaign has done so far, in all its invocations.
struct Ledger {
  struct TierTotals {
    uint64_t runs = 0, failed = 0, run_micros = 0;
    // The probes that were hit, and the pairs of consecutive procedures.
    std::set<std::string> reached;
  };
  // Failures of one tier and oracle, whose texts differ only in numbers, paths and procedures.
  struct Group {
    Tier tier = Tier::kCluster;
    uint64_t seed = 0;  // of the example
    Violation violation;
    uint64_t count = 0;
    bool open = false;  // its example still fails
  };

  uint64_t next_seed = 1;
  std::map<Tier, TierTotals> tiers;
  std::set<Probes::Overlap> overlaps;
  std::map<std::string, Group> groups;  // by NameGroup

  // Counts the runs of a round, but does not group their failures. Returns whether they have
  // reached something new.
  bool AddRound(Tier tier, const CampaignResult& round);
  // Returns whether the failure has become the example of its group, which was not open.
  bool AddFailure(Tier tier, const Failure& failure);
  uint64_t CountOpenGroups() const;
  // Returns the probes of the knobs that no tier has reached.
  std::vector<std::string> ListUnreachedLimits() const;
};

// Returns a name that can be a file's.
std::string NameGroup(Tier tier, const Violation& violation);

// The text has one record per line, with tabs between its fields.
std::string FormatLedger(const Ledger& ledger);
// InvalidArgument, with the number of the line.
absl::StatusOr<Ledger> ParseLedger(std::string_view text);

// Returns an HTML page. It links to GROUP.txt and GROUP.html beside it.
std::string RenderLedger(const Ledger& ledger);

}  // namespace jfs::sim

#endif  // SIM_CAMPAIGN_LEDGER_H_
