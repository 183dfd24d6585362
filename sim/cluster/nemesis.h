#ifndef SIM_CLUSTER_NEMESIS_H_
#define SIM_CLUSTER_NEMESIS_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/identity.h"
#include "core/base/time.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/master_faults.h"
#include "sim/cluster/reconfigurer.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Injects faults, round by round. A destroying fault takes away something that a node had promised
// to keep. Such faults hit a second node only after the first one is repaired. A node is repaired
// when its process runs, when it counts in the membership again, and when it has caught up with
// everything that was committed when it was hit. All other faults can strike any number of nodes at
// once. If the log is in Tablestore, no disk has promised anything, and all faults can.
class Nemesis {
 public:
  Nemesis(World* world, Probes* probes, Cluster* cluster);

  // Starts the rounds. They end when the world's faults are frozen.
  void Start();

  // Ends the rounds: this cluster is given up, or has to be left alone for a while.
  void Stop() { stopped_ = true; }
  // While the cluster is spared, the rounds do nothing.
  void Spare(bool spare) { spared_ = spare; }
  // Ends every fault that strikes a node now, and starts the nodes that are down.
  void HealAll();

  // Ends all faults of the run: freezes them and repairs a majority, except for what was destroyed.
  // The other nodes may stay broken for ever. Returns the healed nodes.
  std::vector<NodeId> HealQuorum();

  // Both end all masters, and start them again. After the loss, they have empty disks, or the
  // copies. REQUIRES: their log is in Tablestore.
  void CopyAllDisks();
  void LoseAllDisks(bool put_copies_back = false);

 private:
  void Heal(const std::vector<NodeId>& nodes);
  void Round();
  // A new role or phase is mostly the result of a fault. This adds a second one, right after it.
  void Pounce(NodeId node);
  void StrikeRaftCluster();
  void StrikeNode(NodeId node);
  void Destroy(NodeId node);
  void StrikeWholeCluster();
  // Kills all masters, takes away all disks but one, and begins a new cluster with that one.
  void LeaveOneDisk();
  void CheckRepaired();
  // Notes when all masters have what only one disk had.
  void CheckAllWhole();
  // Returns whether the node has no fault any more, and has durably caught up with the entries up
  // to `committed`.
  bool IsWhole(NodeId node, uint64_t committed) const;
  void ProbeRecovery();
  // The backend ots
  void StrikeJournalCluster();
  void StrikeReplica(NodeId node);
  MasterFaults faults() const;  // of this round
  void Trace(NodeId node, std::string_view text);
  std::vector<Process*> ProcessesOf(const std::vector<NodeId>& nodes) const;

  World* world_;
  Probes* probes_;
  Cluster* cluster_;
  Reconfigurer reconfigurer_;
  uint64_t round_ = 0;
  std::map<NodeId, uint64_t> turning_points_;  // in this round
  bool stopped_ = false;
  bool spared_ = false;
  uint64_t victim_committed_ = 0;  // committed entries when the victim was last hit
  Micros victim_settles_;          // when its last fault is over and has led to a restart
  // Only one disk has everything up to this entry. So nothing may be destroyed. 0: no.
  uint64_t one_disk_has_ = 0;
  std::set<std::pair<NodeId, uint64_t>> probed_runs_;
};

}  // namespace jfs::sim

#endif  // SIM_CLUSTER_NEMESIS_H_
