#ifndef CORE_DATA_NODE_MAINTENANCE_REPLICA_RECOVERY_H_
#define CORE_DATA_NODE_MAINTENANCE_REPLICA_RECOVERY_H_

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/data_node/context/context.h"

namespace jfs::blocks {

// A data server's part in block recoveries: it stops the writer, reports its replica, and stores it
// if the leader chooses it (block_recovery.h). Each block has a thread of its own while there is
// something to do, so that a slow one delays no other. Any thread may call any function.
class ReplicaRecovery {
 public:
  explicit ReplicaRecovery(const Context& context)
      : context_(context), monitor_(context.env->NewMonitor()) {}

  // Returns the reports for the page of recoveries that begins behind this file.
  std::vector<ReplicaReport> ReportsAfter(ns::InodeId after);
  // Begins the tasks of that page, and forgets the blocks that are no longer in it.
  void OnTasks(ns::InodeId after, const Tasks& tasks);
  // Returns whether a recovery is under way that may need this server soon.
  bool busy();

 private:
  struct Job {
    ns::BlockId block = 0;
    uint64_t generation_stamp = 0;
    std::optional<ReplicaReport> report;
    uint32_t failures = 0;
    bool running = false;
    Micros changed;
    Micros not_before;  // after an error
  };

  bool Admit(const RecoveryTask& task);
  void Run(const RecoveryTask& task);
  absl::Status Carry(const RecoveryTask& task, std::optional<ReplicaReport>* report);
  absl::StatusOr<ReplicaReport> Inspect(const ns::BlockState& state, ReplicaMap::Claim* claim);
  // As SalvageBlock, but it skips the search if the replicas tell the whole story.
  absl::StatusOr<std::optional<ns::Object>> FindInStore(const RecoveryTask& task,
                                                        const std::optional<Replica>& replica);
  absl::Status End(const RecoveryTask& task, const ns::Object& object,
                   MasterState* master_state = nullptr);
  absl::Status Store(const RecoveryTask& task, ReplicaMap::Claim* claim);

  const Context& context_;
  const std::unique_ptr<Monitor> monitor_;  // guards all below
  std::map<ns::InodeId, Job> jobs_;
  size_t running_ = 0, storing_ = 0;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_MAINTENANCE_REPLICA_RECOVERY_H_
