#ifndef SERVER_MASTER_RPC_ADMIN_SERVICE_H_
#define SERVER_MASTER_RPC_ADMIN_SERVICE_H_

#include <functional>
#include <string_view>
#include <utility>

#include "net/jindo/proto/jindo.pb.h"
#include "server/master/config/config.h"
#include "server/master/protocol/translate.h"
#include "server/master/rpc/namenode_service.h"
#include "server/master/rpc/node_client.h"
#include "server/master/rpc/rpc_call.h"

namespace jfs::master {

// Serves the reports and the administration of the jindo protocol
// (docs/internals/formats/jindo-protocol.md). Lives on the loop's thread.
class AdminService {
 public:
  using DescribeMasters = std::function<void(::jfs::jindo::MetaStatusResponseProto* out)>;

  // All pointers must outlive the service.
  AdminService(const Config* config, NodeClient* node, protocol::ServiceFacts* facts,
               NameNodeService* namenode, DescribeMasters describe_masters)
      : config_(config),
        node_(node),
        facts_(facts),
        namenode_(namenode),
        describe_masters_(std::move(describe_masters)) {}

  static bool Serves(std::string_view method) { return FindHandler(method) != nullptr; }
  // Returns whether any user may call the method. The others are for superusers.
  static bool IsPublic(std::string_view method) {
    return method == "metaStatus" || method == "clusterReport" || method == "countDeadObjects" ||
           method == "listMasters";
  }
  // REQUIRES: Serves, and the caller may call the method.
  void Handle(RpcCall& call) { (this->*FindHandler(call.ipc.method))(call); }

 private:
  using Handler = void (AdminService::*)(RpcCall& call);
  static Handler FindHandler(std::string_view method);

  void MetaStatus(RpcCall& call);
  void ClusterReport(RpcCall& call);
  void CountDeadObjects(RpcCall& call);
  void StateHash(RpcCall& call);
  void TransferLeadership(RpcCall& call);
  void ListMasters(RpcCall& call);
  void ChangeMasters(RpcCall& call);
  void RenameNamespace(RpcCall& call);
  void DisableMirror(RpcCall& call);
  void BackfillMirror(RpcCall& call);
  void MirroredRows(RpcCall& call);
  void HoldObjects(RpcCall& call);
  void ClaimStore(RpcCall& call);
  void DrainDataServer(RpcCall& call);
  void MoveVolume(RpcCall& call);
  void ListBlockFaults(RpcCall& call);
  void FindCapturedBlock(RpcCall& call);
  void GrantOldBlock(RpcCall& call);

  // Submits a command. `answer` makes the response to its result.
  void Replicate(RpcCall& call, ns::Operation operation, decltype(protocol::Plan::answer) answer);
  // Checks that data servers and clients would find all masters afterwards.
  absl::Status CheckAdditions(const raft::ChangeRequest& request) const;
  // These refuse the call if they return false.
  bool RequireState(RpcCall& call) const;
  bool RequireRaft(RpcCall& call) const;

  const Config* const config_;
  NodeClient* const node_;
  protocol::ServiceFacts* const facts_;
  NameNodeService* const namenode_;
  const DescribeMasters describe_masters_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_ADMIN_SERVICE_H_
