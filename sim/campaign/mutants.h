#ifndef SIM_CAMPAIGN_MUTANTS_H_
#define SIM_CAMPAIGN_MUTANTS_H_

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <optional>
#include <vector>

#include "sim/campaign/mutant_list.h"
#include "sim/campaign/splitter.h"

namespace jfs::sim {

struct MutantOptions {
  std::vector<const Mutant*> mutants;
  int jobs = 1;
  uint64_t bases = 5;
  double seconds = 300;  // of CPU time, for each bug and base
  bool splits = true;
  // Controls.
  bool core_checks = true;
  std::optional<Tier> tier;  // that looks for them, in place of their own
  bool unexposed = false;    // whole clusters, without the faults that expose the bug
  // Asked before each search. True: start no more.
  std::function<bool()> stopped = [] { return false; };
  // Runs a whole cluster; `splitter` can be null. Tests of the table replace it.
  std::function<RunResult(RunOptions*, Splitter*)> run = [](RunOptions* one, Splitter* splitter) {
    return splitter != nullptr ? splitter->Run(one) : RunSeed(*one, nullptr);
  };
};

// Looks for each planted bug in its tier, and prints a Markdown table: CPU seconds and runs
// until an oracle saw it, in each base, and the oracles. A run that also fails without the planted
// bug is no kill, and is listed at the end. Returns 0 if every bug was killed in every base,
// else 1.
int RunMutants(const MutantOptions& options, std::ostream& out);

}  // namespace jfs::sim

#endif  // SIM_CAMPAIGN_MUTANTS_H_
