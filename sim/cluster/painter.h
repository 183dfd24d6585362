#ifndef SIM_CLUSTER_PAINTER_H_
#define SIM_CLUSTER_PAINTER_H_

#include <cstdint>
#include <map>
#include <utility>

#include "core/node/node.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Adds the messages, disks, leaders and commits of one cluster to the timeline of the world. Does
// nothing if there is none.
class Painter {
 public:
  Painter(const World* world, uint64_t generation) : world_(world), generation_(generation) {}

  void SeeSent(const SharedBytes& payload);
  void SeeDelivered(NodeId from, NodeId to, const SharedBytes& payload);
  // `run` counts the starts of the master.
  void SeeStep(NodeId node, uint64_t run, const raft::Status& status);

 private:
  const World* world_;
  uint64_t generation_;
  std::map<uint64_t, uint64_t> sent_;  // Timeline::Row::sent, by the hash of a payload
  std::map<std::pair<NodeId, uint64_t>, raft::Status> shown_;
};

}  // namespace jfs::sim

#endif  // SIM_CLUSTER_PAINTER_H_
