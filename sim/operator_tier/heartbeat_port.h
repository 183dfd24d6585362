#ifndef SIM_OPERATOR_TIER_HEARTBEAT_PORT_H_
#define SIM_OPERATOR_TIER_HEARTBEAT_PORT_H_

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "core/block_manager/block_manager.h"
#include "sim/blocks/master_client.h"
#include "sim/cluster/process.h"

namespace jfs::sim {

// Takes the heartbeats of data servers to the block manager of one run of a master.
class HeartbeatPort {
 public:
  HeartbeatPort(World* world, Process* master, const blocks::BlockManager::Options& options)
      : world_(world), master_(master), manager_(std::make_shared<blocks::BlockManager>(options)) {}

  const std::shared_ptr<blocks::BlockManager>& manager() const { return manager_; }

  // Returns nothing if the master refuses it, or is frozen. Then it gets the heartbeat when it
  // wakes up, and cannot tell it from a new one. The response announces nothing.
  std::optional<HeartbeatResponse> Accept(const blocks::DataServerInfo& server,
                                          const blocks::CacheReport& cached);
  // Call it after each step of the master.
  void OnStep();

 private:
  bool Deliver(const blocks::DataServerInfo& server);
  void DeliverWaiting();

  World* world_;
  Process* master_;
  std::shared_ptr<blocks::BlockManager> manager_;
  std::vector<blocks::DataServerInfo> waiting_;  // the last one of each server, in order
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_HEARTBEAT_PORT_H_
