#ifndef SIM_CLUSTER_MASTER_FAULTS_H_
#define SIM_CLUSTER_MASTER_FAULTS_H_

#include <algorithm>
#include <cstdint>
#include <functional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"

#include "sim/cluster/process.h"
#include "sim/network/network.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// One round of faults against the masters of a cluster. Each function gives its kinds of fault one
// chance. All tiers with whole masters use it, and differ only in when they call what.
class MasterFaults {
 public:
  struct Options {
    uint64_t round = 0;
    Ratio rate;
    uint64_t first_target = 0;  // tells the clusters of a run apart, see World::Fault
    uint64_t stretch = 1;       // of the faults that destroy nothing; with 1, they last up to 10 s
    // Kills a master, and starts it again after that time.
    std::function<void(NodeId, Duration)> crash;
  };
  // What the destroying faults have done to a master.
  struct Damage {
    bool destroyed = false;
    bool replaced = false;     // its disks are other ones
    Duration crash_after = 0;  // not 0: the caller has to crash it then, for `down`
    Duration down = 0;
    Duration unnoticed = 0;  // how long it should have to meet the corruption

    // It counts as damaged for at least so long.
    Duration settling_time() const { return std::max(crash_after + down + 1, unnoticed); }
  };

  MasterFaults(World* world, Probes* probes, Options options)
      : world_(world), probes_(probes), options_(std::move(options)) {}

  // `who` is below 20,000, unless first_target is 0.
  bool Strikes(FaultKind kind, uint64_t who, Ratio rate) const;
  // Most faults are short.
  Duration Length(FaultKind kind, uint64_t who, Duration low, Duration high) const;

  // `masters` is the highest id.
  void StrikeProcess(Process* master, uint64_t masters) const;
  void StrikeLogDisk(Process* master) const;
  void StrikeState(Process* master) const;
  // Returns by how many milliseconds it has stepped the wall clock.
  int64_t StrikeWallClock(Process* master) const;
  // Returns whether it has changed the rate.
  bool StrikeClockRate(Process* master) const;
  void TellLeaderGone(Process* master, Ratio rate) const;
  // Some partitions also separate masters from their clients. REQUIRES: there are several masters.
  void StrikeNetwork(Network* network, std::span<Process* const> masters,
                     absl::FunctionRef<void(NodeId, Micros until)> cut_clients) const;
  // REQUIRES: the other masters are whole.
  Damage Destroy(Process* master, Ratio disk_loss) const;

 private:
  bool Strikes(FaultKind kind, uint64_t who) const { return Strikes(kind, who, options_.rate); }
  Duration Stretched(FaultKind kind, uint64_t who, Duration low, Duration high) const {
    return Length(kind, who, low, options_.stretch * high);
  }
  DecisionKey KeyOf(uint64_t who) const {
    return DecisionKey::Of(options_.round, options_.first_target + who);
  }
  void Partition(Network* network, std::span<Process* const> masters,
                 absl::FunctionRef<void(NodeId, Micros)> cut_clients) const;
  int64_t DrawAroundZero(DecisionKey key, uint64_t most) const;
  void CorruptLog(Process* master, Damage* damage) const;
  void CorruptState(Process* master, Damage* damage) const;
  void Trace(const Process& master, std::string_view text) const;

  World* const world_;
  Probes* const probes_;
  const Options options_;
};

// Returns whether a master has durably caught up with the entries up to `committed`, and whether it
// counts again for all of `members` that run.
bool IsWhole(const Process& master, uint64_t committed, std::span<Process* const> members);
// Ends the faults of its disks, and undoes the corruption that it has not found. That must not show
// up while another master is damaged.
void UndoDamage(Process* master);

}  // namespace jfs::sim

#endif  // SIM_CLUSTER_MASTER_FAULTS_H_
