#ifndef SIM_BLOCKS_MASTER_GROUP_H_
#define SIM_BLOCKS_MASTER_GROUP_H_

#include <functional>
#include <memory>
#include <utility>
#include <variant>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"

#include "core/block_manager/block_manager.h"
#include "core/kv/memory_store.h"
#include "core/net/master_list.h"
#include "core/ns/namespace.h"

namespace jfs::sim {

// The masters of a cluster, each with its blocks::BlockManager, as threads call them. Every caller
// is a superuser.
class MasterGroup {
 public:
  using Plan = blocks::BlockManager::Plan;
  // Makes the call for one attempt, with the manager of the master that gets it.
  using Planner = absl::FunctionRef<absl::StatusOr<Plan>(blocks::BlockManager&)>;
  struct Answer {
    ns::Reply reply;
    std::shared_ptr<blocks::BlockManager> manager;  // of the master that has answered
    net::MasterSet announced = {};                  // by that master
  };

  virtual ~MasterGroup() = default;
  // Returns the leader's answer, which may be a refusal, or the error of `plan`. Unavailable if
  // nobody knows whether the call was executed.
  virtual absl::StatusOr<Answer> Ask(Planner plan) = 0;
  virtual void Heartbeat(const blocks::DataServerInfo& server) = 0;
  virtual void Leave(const std::string& server) = 0;
  // Returns the state of the master that this number picks, which may lag.
  virtual kv::MemoryStore::Map Checkpoint(uint64_t /*master*/) const { return rows(); }
  // Begins to let the masters notice silent data servers.
  virtual void Start() = 0;

  // For oracles: the newest committed state, and each command that changes it.
  using Watcher = std::function<void(const ns::Operation&, const ns::Reply&)>;
  virtual void Watch(Watcher watcher) = 0;
  virtual const ns::Namespace& state() const = 0;
  virtual const kv::MemoryStore::Map& rows() const = 0;
  virtual ns::Reply Query(ns::Query query) const = 0;
  ns::BlockState FindBlock(ns::InodeId file, ns::BlockId block) const {
    return std::get<ns::BlockState>(Query(ns::FindBlock{file, block}).value);
  }

  // Return the value of a reply. FailedPrecondition if it is a refusal, or has another value.
  template <typename Value = std::monostate>
  absl::StatusOr<Value> Do(ns::Operation operation) {
    return ValueOf<Value>(Ask([&](auto&) { return Plan(operation); }));
  }
  template <typename Value>
  absl::StatusOr<Value> Read(ns::Query query) {
    return ValueOf<Value>(Ask([&](auto&) { return Plan(query); }));
  }
  template <typename Value>
  static absl::StatusOr<Value> ValueOf(const absl::StatusOr<Answer>& answer) {
    if (!answer.ok()) return answer.status();
    const auto* const value = std::get_if<Value>(&answer->reply.value);
    if (answer->reply.code == ns::Code::kOk && value != nullptr) return *value;
    return absl::FailedPreconditionError("the masters refuse");
  }

  static ns::Caller Superuser() {
    return {.user = "hdfs", .groups = {"supergroup"}, .superuser = true};
  }
};

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_MASTER_GROUP_H_
