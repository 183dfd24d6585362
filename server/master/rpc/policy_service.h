#ifndef SERVER_MASTER_RPC_POLICY_SERVICE_H_
#define SERVER_MASTER_RPC_POLICY_SERVICE_H_

#include <string_view>

#include "server/master/config/config.h"
#include "server/master/rpc/group_waiter.h"
#include "server/master/rpc/node_client.h"
#include "server/master/rpc/policy_poller.h"
#include "server/master/rpc/rpc_call.h"

namespace jfs::master {

// Returns whether the namespace of a client port serves only superusers, for want of current
// policies. REQUIRES: the node serves.
bool AwaitsPolicies(const Config& config, const NodeClient& node, uint32_t listener);

// Serves `nameraft policy`, for superusers. Lives on the loop's thread.
class PolicyService {
 public:
  // All pointers must outlive the service.
  PolicyService(const Config* config, NodeClient* node, GroupWaiter* groups,
                const PolicyPoller* poller)
      : config_(config), node_(node), groups_(groups), poller_(poller) {}

  // Returns whether the namespace of a client port is configured for Ranger.
  bool IsConfigured(uint32_t listener) const {
    return config_->namespaces[listener].ranger.has_value();
  }

  static bool Serves(std::string_view method) {
    return method == "policyStatus" || method == "settlePolicies" || method == "explainAccess";
  }
  // REQUIRES: Serves, and the caller is a superuser.
  void Handle(RpcCall& call);

 private:
  void Describe(RpcCall& call) const;
  void Settle(RpcCall& call);
  void Explain(RpcCall& call);
  void AskAs(ns::ReadRequest read, Responder responder);

  const Config* const config_;
  NodeClient* const node_;
  GroupWaiter* const groups_;
  const PolicyPoller* const poller_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_POLICY_SERVICE_H_
