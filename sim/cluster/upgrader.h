#ifndef SIM_CLUSTER_UPGRADER_H_
#define SIM_CLUSTER_UPGRADER_H_

#include <cstdint>

#include "sim/cluster/cluster.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// An operator who upgrades the masters one by one, takes them back one by one, and so on. Unlike a
// careful one, he does not wait until the cluster is well, and does not leave the leader for last.
// He goes back only until the upgrade is finalized.
class Upgrader {
 public:
  Upgrader(World* world, Probes* probes, Cluster* cluster)
      : world_(world), probes_(probes), cluster_(cluster) {}

  // Installs the last release on all machines, and begins. It ends when the faults of the run end,
  // so the healed majority can have both versions. REQUIRES: no master has started yet.
  void Start();
  // Upgrades all masters that are left. REQUIRES: the faults have ended.
  void Finish();

 private:
  void ScheduleNext();
  void ChangeNext();
  // Returns whether the durable state is past the entries from before the last release.
  bool SaveFinalizedState(Process& process);

  World* world_;
  Probes* probes_;
  Cluster* cluster_;
  uint64_t changes_ = 0;
};

}  // namespace jfs::sim

#endif  // SIM_CLUSTER_UPGRADER_H_
