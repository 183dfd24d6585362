#ifndef SIM_CAMPAIGN_ONE_RUN_H_
#define SIM_CAMPAIGN_ONE_RUN_H_

#include <iosfwd>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "sim/campaign/scenario.h"

// What nssim does with single runs. The functions return its exit code, or an error of a file.
namespace jfs::sim {

struct Explanation {
  bool trace = false;
  std::string shrunk_file;  // if the run fails, shrink it and write the scenario here
  double shrink_seconds = 120;
  std::string page_file;  // draw the run here, after it was shrunk
  // Asked while shrinking. True: take what there is.
  OutOfTime stopped = [] { return false; };
};

// Makes the run, says how it has ended, and explains it. 0: it has passed.
absl::StatusOr<int> ExplainRun(Scenario scenario, const Explanation& how, std::ostream& out);

absl::StatusOr<Scenario> ReadScenario(const std::string& file);

// Applies CheckScenario to each file. 0: all are as they say.
absl::StatusOr<int> CheckScenarioFiles(const std::vector<std::string>& files, std::ostream& out);

}  // namespace jfs::sim

#endif  // SIM_CAMPAIGN_ONE_RUN_H_
