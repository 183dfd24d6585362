#ifndef SERVER_MASTER_RPC_RPC_ROUTER_H_
#define SERVER_MASTER_RPC_RPC_ROUTER_H_

#include <functional>
#include <string>
#include <vector>

#include "net/hdfs/rpc/ipc_server.h"
#include "server/master/audit/audit_trail.h"
#include "server/master/auth/authorizer.h"
#include "server/master/rpc/admin_service.h"
#include "server/master/rpc/backup_service.h"
#include "server/master/rpc/data_server_service.h"
#include "server/master/rpc/group_waiter.h"
#include "server/master/rpc/import_queue.h"
#include "server/master/rpc/namenode_service.h"
#include "server/master/rpc/policy_service.h"
#include "server/master/rpc/rpc_call.h"

namespace jfs::master {

// Takes every call from the client ports. It finds the groups of the caller, has the call
// authorized, and passes it to the service for its protocol and method. Lives on the loop's thread.
class RpcRouter : public rpc::CallHandler {
 public:
  struct Services {
    NameNodeService* namenode;
    AdminService* admin;
    BackupService* backups;
    DataServerService* data_servers;
    ImportQueue* imports;
    PolicyService* policies = nullptr;
  };

  // All pointers must outlive the router. `audit` is null if the audit log is off.
  RpcRouter(Services services, GroupWaiter* groups, Authorizer* authorizer, AuditTrail* audit)
      : services_(services), groups_(groups), authorizer_(authorizer), audit_(audit) {}
  // Call this before the first call arrives.
  void set_server(rpc::IpcPorts* server) { server_ = server; }

  void OnCall(const rpc::IncomingCall& in) override { Accept(in, server_); }
  // Handles a call whose answer goes to `sink`.
  void Accept(const rpc::IncomingCall& in, rpc::ReplySink* sink);

  // While `awaits_leader` returns true, calls for a leader wait for the result of the election. A
  // refusal would make their clients back off.
  void HoldDuringElections(std::function<bool()> awaits_leader) {
    awaits_leader_ = std::move(awaits_leader);
  }
  // Passes them on once that is over, and returns whether there were any. Call it after each step.
  bool ReleaseHeldCalls();

  const MethodCounts& counts() const { return counts_; }

 private:
  void Route(RpcCall& call, const CallerGroups& groups, const std::string& gateway);
  void RouteWithoutGroups(RpcCall& call, const std::string& gateway);
  bool MayHold(const rpc::IpcCall& call) const;
  void Dispatch(RpcCall& call);
  void RouteJindo(RpcCall& call);

  const Services services_;
  GroupWaiter* const groups_;
  Authorizer* const authorizer_;
  AuditTrail* const audit_;
  rpc::IpcPorts* server_ = nullptr;
  MethodCounts counts_;
  std::function<bool()> awaits_leader_ = [] { return false; };
  std::vector<RpcCall> held_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_RPC_ROUTER_H_
