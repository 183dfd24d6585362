#ifndef CORE_IMPORT_BATCH_QUEUE_H_
#define CORE_IMPORT_BATCH_QUEUE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"

#include "core/base/planted_bug.h"
#include "core/node/io.h"
#include "core/node/write_weight.h"
#include "core/ns/api/request.h"

namespace jfs::importer {

struct BatchOperation {
  int32_t call_id = 0;
  ns::Operation operation;
};

// A master's side of an import. A batch can have thousands of operations, so they go to the node a
// few at a time: each user's in order of arrival, and within a share. One caller at a time.
class BatchQueue {
 public:
  struct Options {
    size_t most_batches = 256;  // beyond this, only users without a waiting batch can add one
    size_t operations_per_step = 256;  // of one user
    uint64_t share = node::kWriteShare;
    PlantedBugs bugs;
  };
  using Done = absl::AnyInvocable<void(const node::ClientReply&)>;
  struct Batch {
    ns::Command common;                      // what all its commands share
    std::vector<BatchOperation> operations;  // not empty
    // Gives a command to the node. `Done` is called later, and not after the end of the queue.
    absl::AnyInvocable<void(ns::Command, Done)> submit;
    // Gets the replies in order. If one asks for a retry, those behind it may be missing.
    absl::AnyInvocable<void(const std::vector<node::ClientReply>&)> answer;
  };

  explicit BatchQueue(const Options& options) : options_(options) {}

  bool Accepts(const std::string& user) const;
  void Add(Batch batch);
  // Submits the next operations. Call it before each step of the node.
  void SubmitNext();
  // Returns whether SubmitNext has something to do.
  bool ready() const;

 private:
  struct Open {
    Batch batch;
    std::vector<node::ClientReply> replies;  // has a place for each submitted operation
    size_t missing = 0;
  };
  struct User {
    std::deque<std::shared_ptr<Open>> waiting;  // whose operations are not all submitted
    uint64_t weight = 0;                        // of the operations in flight
  };

  bool IsReady(const User& user) const {
    return !user.waiting.empty() && user.weight < options_.share;
  }
  void SubmitOne(User* user);
  void RefuseWaiting(User* user, const node::ClientReply& reply);

  const Options options_;
  std::map<std::string, User> users_;
  size_t batches_ = 0;  // that wait
};

// Returns whether the sender must repeat the batch that has this reply.
bool NeedsRetry(const node::ClientReply& reply);

}  // namespace jfs::importer

#endif  // CORE_IMPORT_BATCH_QUEUE_H_
