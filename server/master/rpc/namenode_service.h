#ifndef SERVER_MASTER_RPC_NAMENODE_SERVICE_H_
#define SERVER_MASTER_RPC_NAMENODE_SERVICE_H_

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"

#include "server/master/protocol/translate.h"
#include "server/master/rpc/call_forwarder.h"
#include "server/master/rpc/group_waiter.h"
#include "server/master/rpc/node_client.h"
#include "server/master/rpc/observer_clients.h"
#include "server/master/rpc/recent_blocks.h"
#include "server/master/rpc/rpc_call.h"

namespace jfs::master {

// Serves Hadoop's protocols. protocol::Translate makes a plan of each call, and this class carries
// it out. Lives on the loop's thread.
class NameNodeService {
 public:
  // All pointers must outlive the service. `reload_policy` reads the proxy users and service ACLs
  // again, and the caller is shown its error.
  NameNodeService(NodeClient* node, protocol::ServiceFacts* facts, GroupWaiter* groups,
                  std::function<absl::Status()> reload_policy)
      : node_(node), facts_(facts), groups_(groups), reload_policy_(std::move(reload_policy)) {}

  // Makes this master an observer for Routers whenever it follows. `delay` is for RouterObserver.
  void ObserveForRouters(Duration delay);

  // `reconfigure` returns the response to a method of ReconfigurationProtocol.
  void set_reconfigure(std::function<std::string(std::string_view)> reconfigure) {
    reconfigure_ = std::move(reconfigure);
  }

  // Lets a follower pass calls on to the leader. `forwarder` must outlive the service.
  void set_forwarder(CallForwarder* forwarder) { forwarder_ = forwarder; }

  // Takes the place of NodeClient::Submit for commands that may need the KMS.
  using SubmitWithKey = std::function<void(ns::Command, const RpcCall&, NodeClient::Done)>;
  void set_submit_with_key(SubmitWithKey submit) { submit_with_key_ = std::move(submit); }

  bool serving() const { return node_->serving(); }

  void Handle(RpcCall& call);
  // Plans the calls again whose plans were provisional. Call it once a second.
  void RetryHeldCalls();
  // REQUIRES: the call is counted, and the caller may do what is planned.
  void Execute(RpcCall& call, protocol::Plan&& plan);

 private:
  struct HeldCall {
    RpcCall call;
    Micros arrived;
  };

  protocol::Plan MakePlan(const RpcCall& call, Duration held);
  void Serve(RpcCall& call, protocol::Plan&& plan);
  // Takes over the call, or returns false if it does not fit. REQUIRES: call.closed is set.
  bool Hold(RpcCall& call, Micros arrived);
  // Returns a callback that answers the call from the node's reply.
  NodeClient::Done AnswerLater(Responder responder, protocol::Plan&& plan);
  // Returns the position that a follower must have to answer a read, or Position{} if none may.
  ns::Position FindSeen(const RpcCall& call, const protocol::Plan& plan);
  void OnReply(Responder& responder, protocol::Plan& plan, const node::ClientReply& reply);
  void ReadAll(RpcCall& call, protocol::Plan plan, ns::Position seen);
  void AnswerLocally(RpcCall& call, const protocol::Plan& plan);
  void AnswerGroups(RpcCall& call, const std::string& user);
  void Suspect(RpcCall& call, const protocol::SuspectBlocks& reported);
  // Returns `reply`, or a refusal if this follower cannot locate the blocks in it.
  const node::ClientReply& CheckLocations(const node::ClientReply& reply) const;

  NodeClient* const node_;
  protocol::ServiceFacts* const facts_;
  GroupWaiter* const groups_;
  const std::function<absl::Status()> reload_policy_;
  CallForwarder* forwarder_ = nullptr;
  ObserverClients observer_clients_;
  std::optional<RouterObserver> router_observer_;
  RecentBlocks recent_blocks_;
  std::function<std::string(std::string_view)> reconfigure_;
  SubmitWithKey submit_with_key_;
  std::vector<HeldCall> held_;
  std::map<std::string, size_t> held_by_user_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_NAMENODE_SERVICE_H_
