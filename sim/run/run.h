#ifndef SIM_RUN_RUN_H_
#define SIM_RUN_RUN_H_

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/cluster/run_config.h"
#include "sim/explain/timeline.h"
#include "sim/oracle/violation.h"
#include "sim/world/probes.h"

namespace jfs::sim {

// The result of one seed.
struct RunResult {
  std::optional<Violation> violation;
  uint64_t fingerprint = 0;
  Probes probes;
  Micros virtual_time;
  uint64_t events = 0;
  uint64_t acknowledged = 0;
  uint64_t mutations = 0;
  // If core's checks only end processes: how many processes they ended.
  uint64_t check_failures = 0;
  std::string config;
  Schedule schedule;  // of a run that has failed
};

// Ways to watch and steer a run from outside.
struct RunHooks {
  Timeline* timeline = nullptr;
  // The run is given up at this virtual time, and counts as passed.
  Micros until = kNever;
  // Called while faults still occur, after the event that hits a probe for the first time. If it
  // returns a salt, the run goes on like one whose recipe has the branch {at, salt}.
  std::function<std::optional<uint64_t>(Probe probe, uint64_t at)> on_first_hit;
};

// Makes one run from beginning to end. Faults strike and oracles watch until enough has happened.
// Then a healed majority has to make progress and come to rest. Equal options give equal results.
// REQUIRES: InstallCheckHandler() was called.
RunResult RunSeed(const RunOptions& options, std::ostream* trace, const RunHooks& hooks = {});

}  // namespace jfs::sim

#endif  // SIM_RUN_RUN_H_
