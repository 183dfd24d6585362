#ifndef SERVER_MASTER_RPC_TESTING_FAKE_NODE_H_
#define SERVER_MASTER_RPC_TESTING_FAKE_NODE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/ns/testing/test_world.h"
#include "server/master/rpc/node_client.h"

namespace jfs::master {

// Records what is submitted, and leaves the replies to the test. Its state is a real namespace.
class FakeNode : public NodeClient {
 public:
  void Submit(ns::Command command, CallContext context, Done done) override {
    commands.push_back({Open(context, std::move(done)), std::move(command)});
  }
  void Submit(ns::ReadRequest read, ns::Position seen, CallContext context, Done done) override {
    reads.push_back({Open(context, std::move(done)), std::move(read), seen});
  }
  void RenewLeases(std::vector<std::string> holders, Done done) override {
    renewals.push_back({Open({}, std::move(done)), std::move(holders)});
  }
  absl::Status PrepareForPeers() override { return absl::UnimplementedError("no peers"); }
  void ChangeMasters(raft::ChangeRequest, Done) override {}
  std::string FindLinkFailure(NodeId) const override { return ""; }
  void Deliver(node::Input input) override {
    if (const auto* order = std::get_if<node::TransferLeadership>(&input)) successor = order->to;
  }
  ns::NamespaceId NamespaceOf(uint32_t listener) const override {
    return listener + first_namespace;
  }
  protocol::LocalState Local(ns::NamespaceId) const override {
    using Role = protocol::LocalState::Role;
    return {.role = leads ? Role::kLeader : Role::kFollower,
            .used = 77,
            .missing_blocks = 1,
            .corrupt_blocks = 2,
            .incomplete_blocks = 3,
            .safe_mode = true,
            .observes = observes};
  }
  std::optional<ns::Reply> Recovering() const override { return recovering; }
  bool serving() const override { return leads; }
  node::NodeStatus status() const override { return {.state_hash = 3}; }
  const ns::Namespace* state() const override { return &world.ns(); }
  const kv::View& rows() const override { return world.store(); }

  void Reply(const node::ClientReply& reply) {
    Done done = std::move(open.at(reply.call.value));
    open.erase(reply.call.value);
    done(reply);
  }

  mutable ns::TestWorld world;
  bool leads = true, observes = true;
  ns::NamespaceId first_namespace = 10;  // of listener 0
  std::optional<ns::Reply> recovering;

  std::vector<node::ClientCommand> commands;
  std::vector<node::ClientRead> reads;
  std::vector<node::RenewLeases> renewals;
  std::optional<NodeId> successor;
  std::map<uint64_t, Done> open;
  std::vector<bool> internal;  // of each call so far

 private:
  node::CallHandle Open(CallContext context, Done done) {
    internal.push_back(context.internal);
    open.emplace(internal.size(), std::move(done));
    return node::CallHandle(internal.size());
  }
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_TESTING_FAKE_NODE_H_
