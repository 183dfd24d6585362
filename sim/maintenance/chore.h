#ifndef SIM_MAINTENANCE_CHORE_H_
#define SIM_MAINTENANCE_CHORE_H_

#include <cstdint>

#include "sim/blocks/master_group.h"
#include "sim/cluster/cluster.h"
#include "sim/world/dice.h"
#include "sim/world/threads.h"

namespace jfs::sim {

// A kind of work beside that of the clients of a cluster, which production's own machines do.
class Chore {
 public:
  struct Setting {
    World* world;
    Probes* probes;
    Cluster* cluster;
    MasterGroup* masters;
    MirrorService* service;
    Threads* threads;  // that end with the cluster
    uint64_t generation;
    bool stopping = false;  // begin nothing new
  };

  explicit Chore(const Setting* setting) : setting_(*setting) {}
  virtual ~Chore() = default;
  // Runs on a thread of its own. `call` is unique among the calls of this object.
  virtual void Do(uint64_t call, Dice* dice) = 0;

 protected:
  const Setting& setting_;
};

}  // namespace jfs::sim

#endif  // SIM_MAINTENANCE_CHORE_H_
