#ifndef SIM_CAMPAIGN_SPLITTER_H_
#define SIM_CAMPAIGN_SPLITTER_H_

#include <array>
#include <cstdint>

#include "sim/run/run.h"

namespace jfs::sim {

// Runs whole clusters, and learns which probes are rare. When a run hits such a probe, copies of
// this process go on from there with other random numbers. So two rare events in a row cost the
// sum of their times, and not the product.
class Splitter {
 public:
  // Like RunSeed. If a branch fails, adds it to `options`, and returns its result.
  // REQUIRES: `options` has no branches. This program has no other threads.
  RunResult Run(RunOptions* options);

  // Returns how many branches have run.
  uint64_t branches() const { return branches_; }

 private:
  bool IsRare(Probe probe) const;

  uint64_t runs_ = 0;
  uint64_t branches_ = 0;
  std::array<uint64_t, kProbes> reached_{};  // by so many runs and branches
};

}  // namespace jfs::sim

#endif  // SIM_CAMPAIGN_SPLITTER_H_
