#ifndef SERVER_MASTER_RPC_IMPORT_QUEUE_H_
#define SERVER_MASTER_RPC_IMPORT_QUEUE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

#include "net/jindo/translate.h"
#include "server/master/rpc/node_client.h"
#include "server/master/rpc/rpc_call.h"

namespace jfs::master {

// Serves importBatch. A batch can have thousands of operations, so they go to the node a few at a
// time, in order of arrival. Lives on the loop's thread.
class ImportQueue {
 public:
  static constexpr size_t kMaxBatches = 256;
  static constexpr size_t kOperationsPerStep = 256;
  // A short command makes a row for each block of its file, and one log entry is applied in one
  // step. Imports therefore wait while this many blocks are in flight, not counting the first of a
  // file.
  static constexpr uint64_t kMaxBlocksInFlight = 4096;

  // `node` must outlive the queue.
  explicit ImportQueue(NodeClient* node) : node_(node) {}

  void Handle(RpcCall& call);
  // Submits the next operations. Call it once in each loop iteration, before the node's step.
  void SubmitNext();
  // Returns whether SubmitNext has something to do.
  bool ready() const { return !waiting_.empty() && blocks_in_flight_ < kMaxBlocksInFlight; }

 private:
  struct Batch {
    Responder responder;
    std::vector<node::ClientReply> replies;  // has a place for each submitted operation
    size_t missing = 0;
  };
  // A batch whose operations are not all submitted.
  struct Import {
    std::shared_ptr<Batch> batch;
    ns::Command common;  // what all its commands share
    std::vector<net::jindo::BatchOperation> operations;
    std::shared_ptr<const rpc::AuthContext> auth;
  };

  void OnReply(Batch& batch, size_t place, const node::ClientReply& reply);
  static void Answer(Batch& batch);

  NodeClient* const node_;
  std::deque<Import> waiting_;
  uint64_t blocks_in_flight_ = 0;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_IMPORT_QUEUE_H_
