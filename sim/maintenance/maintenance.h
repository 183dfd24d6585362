#ifndef SIM_MAINTENANCE_MAINTENANCE_H_
#define SIM_MAINTENANCE_MAINTENANCE_H_

#include <memory>
#include <vector>

#include "sim/maintenance/chore.h"

namespace jfs::sim {

// The trash, the zones and the inquiries into the journal of one cluster, as far as the run has
// them.
class Maintenance {
 public:
  Maintenance(World* world, Probes* probes, Cluster* cluster, MasterGroup* masters,
              MirrorService* service, uint64_t generation)
      : setting_{world, probes, cluster, masters, service, &threads_, generation},
        threads_(world) {}

  // Call it once, right before a phase begins.
  void Start();
  // What has begun is finished.
  void Stop() { setting_.stopping = true; }
  void Halt() { threads_.Kill(); }
  bool idle() const { return threads_.empty(); }

 private:
  void Plan(uint64_t client, uint64_t most_calls, std::unique_ptr<Chore> chore);

  Chore::Setting setting_;
  std::vector<std::unique_ptr<Chore>> chores_;
  Threads threads_;
};

}  // namespace jfs::sim

#endif  // SIM_MAINTENANCE_MAINTENANCE_H_
