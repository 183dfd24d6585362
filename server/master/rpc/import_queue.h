#ifndef SERVER_MASTER_RPC_IMPORT_QUEUE_H_
#define SERVER_MASTER_RPC_IMPORT_QUEUE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "net/jindo/translate.h"
#include "server/master/rpc/node_client.h"
#include "server/master/rpc/rpc_call.h"
#include "server/master/rpc/write_shares.h"

namespace jfs::master {

// Serves importBatch. A batch can have thousands of operations, so they go to the node a few at a
// time: each user's in order of arrival, and within kWriteShare. Lives on the loop's thread.
class ImportQueue {
 public:
  // Beyond this, only users without a waiting batch can add one.
  static constexpr size_t kMaxBatches = 256;
  static constexpr size_t kOperationsPerStep = 256;  // of one user

  // `node` must outlive the queue.
  explicit ImportQueue(NodeClient* node) : node_(node) {}

  void Handle(RpcCall& call);
  // Submits the next operations. Call it once in each loop iteration, before the node's step.
  void SubmitNext();
  // Returns whether SubmitNext has something to do.
  bool ready() const;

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

  struct User {
    std::deque<Import> waiting;
    uint64_t weight = 0;  // of the operations in flight
    bool ready() const { return !waiting.empty() && weight < kWriteShare; }
  };

  void SubmitOne(User* user);
  void OnReply(User* user, Batch& batch, size_t place, const node::ClientReply& reply);
  static void Answer(Batch& batch);

  NodeClient* const node_;
  std::map<std::string, User> users_;
  size_t batches_ = 0;  // that wait
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_IMPORT_QUEUE_H_
