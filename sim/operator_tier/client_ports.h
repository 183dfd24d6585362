#ifndef SIM_OPERATOR_TIER_CLIENT_PORTS_H_
#define SIM_OPERATOR_TIER_CLIENT_PORTS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string_view>

#include "core/net/forwarding_table.h"
#include "core/net/stall_detector.h"
#include "sim/blocks/cluster_masters.h"
#include "sim/cluster/process.h"
#include "sim/network/network.h"

namespace jfs::sim {

// The RPC layer of one cluster's masters. It hands calls to their nodes, and followers forward
// retries to the leader as production's machines decide. Calls and messages wait while a master is
// frozen. It must outlive the events of its world.
class ClientPorts {
 public:
  // How long the masters remember a call. It is longer than any client retries.
  static constexpr Duration kRetryCacheTime = 90 * kSecond;

  struct Call {
    MasterGroup::Plan plan;
    ns::CallId id;
    ns::Caller caller;
    bool declared_retry = false;
    Micros sent;
    ns::Position seen = {};  // see node::ClientRead
    ns::NamespaceId ns = 1;
  };

  ClientPorts(World* world, Probes* probes, Network* network)
      : world_(world), probes_(probes), network_(network) {}

  void OnStart(Process* master);
  // Resets the connections of a master that has ended.
  void OnEnd(NodeId node);
  // `done` gets null if the call is abandoned. REQUIRES: the master runs.
  void Accept(NodeId node, Call call, Cluster::Answer done);
  void OnReply(NodeId node, const node::ClientReply& reply);
  // Takes each message between masters. Returns whether it was about forwarding.
  bool OnPeerMessage(NodeId from, NodeId to, std::string_view payload);
  void OnStep(NodeId node);

 private:
  struct Port {
    Process* master;
    net::StallDetector stalls;
    net::ForwardingTable table;
    std::map<node::CallHandle, Cluster::Answer> open = {};
    std::map<uint64_t, node::CallHandle> forwarded = {};
  };
  // Runs in the receiver. The network carries only its number.
  using Message = std::function<void(Port& receiver)>;

  // Drops the work if the process ends first.
  void RunWhenAwake(NodeId node, uint64_t run, Message work);
  void Send(NodeId from, NodeId to, Message message);
  static void Finish(Port& port, node::CallHandle handle, const node::ClientReply* reply);
  static NodeId FindTarget(const Port& port);
  bool Forward(Port& follower, node::CallHandle handle, const Call& call);
  void ServeForwarded(Port& leader, NodeId follower, uint64_t id, Call call);

  World* const world_;
  Probes* const probes_;
  Network* const network_;
  std::map<NodeId, Port> ports_;
  std::map<uint64_t, Message> messages_;
  uint64_t last_number_ = 0;  // of a call or message
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_CLIENT_PORTS_H_
