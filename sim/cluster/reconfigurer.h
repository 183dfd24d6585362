#ifndef SIM_CLUSTER_RECONFIGURER_H_
#define SIM_CLUSTER_RECONFIGURER_H_

#include <cstdint>
#include <optional>
#include <set>

#include "core/raft/reconfiguration.h"
#include "sim/cluster/cluster.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// An operator who adds, removes and replaces masters, and sometimes aborts that. It keeps three to
// five voters, because the other faults assume that one disk can be lost.
class Reconfigurer {
 public:
  Reconfigurer(World* world, Probes* probes, Cluster* cluster)
      : world_(world), probes_(probes), cluster_(cluster) {}

  // Call it once in each round of the nemesis.
  void Round(uint64_t round);
  bool has_begun() const { return has_begun_; }
  // Returns whether the set of masters may change without another round.
  bool busy() const;

 private:
  raft::ChangeRequest Draw(uint64_t round);
  void ShutDownRemoved(uint64_t round);

  World* world_;
  Probes* probes_;
  Cluster* cluster_;
  bool has_begun_ = false;
  std::optional<raft::ChangeRequest> request_;  // is repeated until the revision has changed
  bool was_changing_ = false, aborted_ = false;
  std::set<NodeId> shut_down_;
};

}  // namespace jfs::sim

#endif  // SIM_CLUSTER_RECONFIGURER_H_
