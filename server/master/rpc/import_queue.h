#ifndef SERVER_MASTER_RPC_IMPORT_QUEUE_H_
#define SERVER_MASTER_RPC_IMPORT_QUEUE_H_

#include "core/import/batch_queue.h"
#include "server/master/rpc/node_client.h"
#include "server/master/rpc/rpc_call.h"

namespace jfs::master {

// Serves importBatch with an importer::BatchQueue. Lives on the loop's thread.
class ImportQueue {
 public:
  // `node` must outlive the queue.
  explicit ImportQueue(NodeClient* node) : node_(node) {}

  void Handle(RpcCall& call);
  // Submits the next operations. Call it once in each loop iteration, before the node's step.
  void SubmitNext() { queue_.SubmitNext(); }
  // Returns whether SubmitNext has something to do.
  bool ready() const { return queue_.ready(); }

 private:
  NodeClient* const node_;
  importer::BatchQueue queue_{importer::BatchQueue::Options()};
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_IMPORT_QUEUE_H_
