#ifndef CORE_DATA_NODE_MAINTENANCE_DRAINER_H_
#define CORE_DATA_NODE_MAINTENANCE_DRAINER_H_

#include <map>
#include <memory>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/heartbeat.h"
#include "core/blocks/master_protocol.h"
#include "core/blocks/pipeline.h"
#include "core/data_node/context/context.h"
#include "core/data_node/replicas/replica_map.h"

namespace jfs::blocks {

// Takes a data server out of service, so that its disks may be discarded
// (docs/internals/decisions/0030-drain.md). It asks each writer to go on elsewhere. If one does
// not, it stores the open block, from where the writer can resume on any server.
//
// Any thread may call any function.
class Drainer {
 public:
  explicit Drainer(const Context& context)
      : context_(context), monitor_(context.env->NewMonitor()) {}

  // Takes the leader's answer to a poll.
  void OnTasks(const Tasks& tasks);
  // Makes the writers that have other servers drop this one, as after a failure. It stays in
  // service. Waits until each writer is disconnected or found unable to move. Fails if the
  // masters cannot serve the move, or after `timeout`. A running drain keeps its own schedule.
  absl::Status EvictWriters(Duration timeout);
  // For a process that ends: evicts all writers, admits none, and waits until all replicas are
  // safe. The error says what is left if that cannot be reached within `timeout`.
  absl::Status Leave(Duration timeout);
  bool leaving();

  // Does the work, on a thread of its own. Returns after Stop.
  void Run();
  void Stop();

  // FailedPrecondition if a writer has to use another server.
  absl::Status Admit(const WriteOperation& operation);

  struct Progress {
    AdminState state = AdminState::kInService;
    std::string obstacle = {};  // while it is draining
  };
  Progress progress();

 private:
  enum class Goal : uint8_t { kServe, kEvict, kDrain, kLeave };

  Goal goal() const;  // REQUIRES: the monitor is held

  // These return OK if the disks are not needed, and FailedPrecondition if more attempts will not
  // change that soon. With kEvict, a replica that stays is no error.
  absl::Status EvacuateAll(Goal goal);
  absl::Status EvictWriter(Goal goal, const ReplicaMap::Listed& replica);
  absl::Status Evacuate(Goal goal, const OpenBlock& listed);
  absl::Status StoreOpenBlock(const MasterState& master_state, const ns::BlockState& known,
                              ReplicaMap::Claim* claim);

  // Returns whether two servers of the block's pipeline have sent a heartbeat during this pass, and
  // in the last few seconds. Waits for that. REQUIRES: the leader has just answered.
  absl::StatusOr<bool> AwaitTwoLiveWriters(const OpenBlock& block);
  // Returns whether so many poll intervals have not passed since the goal was set.
  bool IsWithin(Duration polls);
  bool AwaitsWriter(ns::BlockId block);

  const Context& context_;
  const std::unique_ptr<Monitor> monitor_;  // guards all below
  bool ordered_ = false, excluded_ = false, leaving_ = false, stopped_ = false;
  uint64_t evictions_requested_ = 0, evictions_done_ = 0;  // calls of EvictWriters
  absl::Status eviction_result_;
  uint32_t other_servers_ = 0;
  Micros polled_, began_;
  Micros first_answer_ = kNever;  // of the leader, in this pass
  std::map<ns::BlockId, Micros> evicted_;
  std::set<ns::BlockId> copied_;  // to the store, without the masters' knowledge
  absl::Status result_;           // of the last pass
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_MAINTENANCE_DRAINER_H_
