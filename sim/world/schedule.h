#ifndef SIM_WORLD_SCHEDULE_H_
#define SIM_WORLD_SCHEDULE_H_

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "sim/world/fault.h"

namespace jfs::sim {

// The phases of a run, in their order (sim/run/run.cc). A run may skip some.
enum class RunPhase : uint8_t {
  kStart,
  kFaults,
  kLoss,
  kFaultsAfterLoss,
  kSecondLoss,
  kFaultsAfterSecondLoss,
  kHealed,
  kDisksCopied,
  kLastChange,  // all disks are lost, or all masters are upgraded
  kRest,
};
inline constexpr std::array<std::string_view, 10> kRunPhaseNames = {
    "start",    "faults", "loss",         "faults-2",    "loss-2",
    "faults-3", "healed", "disks-copied", "last-change", "rest"};

// A client's call or a fault.
struct Incident {
  RunPhase phase = RunPhase::kStart;
  Duration at = 0;                 // since the phase began
  std::optional<FaultKind> fault;  // not set: a call
  uint64_t who = 0;                // the client, or the target of the fault
  // The client's number for the call. Of a fault: how many chances for its kind come before it in
  // the same microsecond.
  uint64_t number = 0;

  // What became of a call, if it was answered in its phase. A replay ignores these.
  std::optional<Duration> answered;
  bool changed_nothing = false;
};

// All calls and faults of a run. Each keeps its time if others are left out, which is what makes
// shrinking work.
struct Schedule {
  // Those that the run has reached, and how long they took. A replay skips unlisted losses.
  std::map<RunPhase, Duration> phases;
  std::vector<Incident> incidents;  // by phase and time
  uint64_t jitter = 0;              // not 0: latencies differ from those of the seed

  size_t CountFaults() const {
    size_t faults = 0;
    for (const Incident& incident : incidents) faults += incident.fault.has_value();
    return faults;
  }
  size_t CountCalls() const { return incidents.size() - CountFaults(); }
};

}  // namespace jfs::sim

#endif  // SIM_WORLD_SCHEDULE_H_
