#ifndef SIM_MAINTENANCE_IMPORT_CHORE_H_
#define SIM_MAINTENANCE_IMPORT_CHORE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/import/batch_queue.h"
#include "core/import/import_plan.h"
#include "sim/maintenance/chore.h"

namespace jfs::sim {

// Imports a random tree with an importer::ImportPlan, whose batches go through each master's
// importer::BatchQueue and fail over. Violates if an import that has seen no refusal differs from
// its source.
class ImportChore final : public Chore {
 public:
  using Chore::Chore;
  void Do(uint64_t call, Dice* dice) override;

 private:
  using Replies = std::vector<node::ClientReply>;
  using Source = std::map<std::string, importer::LocalEntry>;  // by path in the cluster
  struct Queue {
    uint64_t run = 0;  // of the master's process
    std::shared_ptr<importer::BatchQueue> batches;
  };

  // Returns whether all operations have succeeded.
  bool RunSender(importer::ImportPlan* plan, const std::string& client, Dice* dice);
  // Returns nothing if the batch must be sent again.
  std::optional<Replies> Send(NodeId node, const std::string& client,
                              std::vector<importer::BatchOperation> operations, Dice* dice);
  void Compare(const Source& source, bool owners) const;

  std::map<NodeId, Queue> queues_;
  uint64_t attempts_ = 0;
  NodeId leader_{1};
};

}  // namespace jfs::sim

#endif  // SIM_MAINTENANCE_IMPORT_CHORE_H_
