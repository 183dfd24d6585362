#ifndef SIM_RUN_GENERATION_H_
#define SIM_RUN_GENERATION_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/block_store/block_store.h"
#include "sim/blocks/data_path.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/nemesis.h"
#include "sim/cluster/run_config.h"
#include "sim/cluster/upgrader.h"
#include "sim/maintenance/maintenance.h"
#include "sim/mirror_store/mirror_service.h"
#include "sim/oracle/search_checker.h"
#include "sim/workload/client.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// One cluster of a run, with its clients and its nemesis. A run can have several, one after the
// other or two at a time. They share only the world and Tablestore with its contents.
class Generation {
 public:
  // `mirror` is the configuration of all masters. `history` can be null; otherwise the clients of
  // the search check record there what they do.
  Generation(World* world, Probes* probes, const RunConfig& config, uint64_t number,
             const node::MirrorConfig& mirror, MirrorService* service, BlockStore* store,
             std::vector<SearchOperation>* history);

  uint64_t number() const { return number_; }
  Cluster& cluster() { return cluster_; }
  const Cluster& cluster() const { return cluster_; }
  DataPath& data_path() { return data_path_; }
  Nemesis& nemesis() { return nemesis_; }
  Upgrader& upgrader() { return upgrader_; }
  const std::vector<std::unique_ptr<Client>>& clients() const { return clients_; }

  // Lets the clients remember what those of an earlier cluster have seen.
  void GoOnFrom(const Generation& before);
  void Start();
  void StartClients();
  void StopClients();
  void StopSearching();
  // The operator writes, without changing the tree, until EndSafeMode is called.
  void StartOperator() {
    if (operator_->stopped()) operator_->Start();
  }

  // Destroys all machines for good.
  void Destroy();
  // Pauses all machines for now. Clients cannot reach them.
  void FallAsleep();
  void WakeUp();
  // Restarts all masters with another configuration. `odd` (1 to n) names one master that keeps the
  // old one until Reconfigure is called again; 0 means none.
  void Reconfigure(const node::MirrorConfig& mirror, uint64_t odd = 0);

  uint64_t acknowledged() const;
  uint64_t writes_acknowledged() const;
  // Lets the operator end safe mode, if the client that asked for it has been stopped.
  void EndSafeMode();
  // Returns true if the cluster has nothing left to do. All healed nodes have applied everything.
  // None has work of its own left, such as removing deleted subtrees. The mirror, if there is one,
  // is complete.
  bool AtRest(const std::vector<NodeId>& healed);
  bool DeletesPending(const std::vector<NodeId>& healed) const;
  // Returns the least last index of these nodes' logs.
  uint64_t ShortestLog(const std::vector<NodeId>& nodes) const;
  // Returns a number that changes as long as the mirror catches up.
  uint64_t MirrorProgress() const;
  // Returns true if it is decided whether there is a mirror, and no recovery is in progress.
  bool Settled() const;
  std::string StatusTable() const;

 private:
  const RunConfig config_;
  const uint64_t number_;
  Cluster cluster_;
  DataPath data_path_;
  Maintenance maintenance_;
  Nemesis nemesis_;
  Upgrader upgrader_;
  std::vector<ns::Token> tokens_;  // see TokenUser
  std::vector<std::unique_ptr<Client>> clients_;
  std::vector<Client*> search_clients_;
  std::unique_ptr<Client> operator_;
};

}  // namespace jfs::sim

#endif  // SIM_RUN_GENERATION_H_
