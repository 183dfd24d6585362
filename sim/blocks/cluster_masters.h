#ifndef SIM_BLOCKS_CLUSTER_MASTERS_H_
#define SIM_BLOCKS_CLUSTER_MASTERS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "sim/blocks/master_group.h"
#include "sim/cluster/cluster.h"
#include "sim/world/dice.h"
#include "sim/world/threads.h"

namespace jfs::sim {

// Where a thread waits for the end of a call to a Cluster.
struct ReplySlot {
  static Cluster::Answer Filling(std::shared_ptr<ReplySlot> slot) {
    return [slot = std::move(slot)](const node::ClientReply* reply) {
      slot->ended = true;
      if (reply != nullptr) slot->reply = *reply;
      slot->signal.Notify();
    };
  }
  void Await(Micros deadline) {
    signal.Await(deadline, [this] { return ended; });
  }

  bool ended = false;
  std::optional<node::ClientReply> reply;
  Signal signal;
};

// The masters of a simulated Cluster, with all its faults and oracles. Calls fail over, and are
// repeated with the same call id.
class ClusterMasters final : public MasterGroup {
 public:
  ClusterMasters(World* world, Cluster* cluster, uint64_t generation,
                 const blocks::BlockManager::Options& options);

  void Start() override;
  absl::StatusOr<Answer> Ask(Planner plan) override;
  void Heartbeat(const blocks::DataServerInfo& server) override;
  void Leave(const std::string& server) override;
  kv::MemoryStore::Map Checkpoint(uint64_t master) const override;
  void Watch(Watcher watcher) override { cluster_->history().Watch(std::move(watcher)); }
  const ns::Namespace& state() const override { return cluster_->history().state(); }
  const kv::MemoryStore::Map& rows() const override { return cluster_->history().rows(); }
  ns::Reply Query(ns::Query query) const override {
    return cluster_->history().Query(std::move(query));
  }

 private:
  struct Manager {
    uint64_t run = 0;  // of the master's process
    std::shared_ptr<blocks::BlockManager> manager;
  };

  // Returns null if the master does not run now.
  std::shared_ptr<blocks::BlockManager> ManagerOf(NodeId node);
  std::optional<node::ClientReply> Try(NodeId node, const Plan& plan, const ns::CallId& id,
                                       uint64_t attempt);

  World* const world_;
  Cluster* const cluster_;
  const uint64_t generation_;
  const blocks::BlockManager::Options options_;
  Dice dice_;
  std::map<NodeId, Manager> managers_;
  NodeId leader_{1};  // that has answered last
  int32_t calls_ = 0;
  Threads timer_;
};

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_CLUSTER_MASTERS_H_
