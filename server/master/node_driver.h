#ifndef SERVER_MASTER_NODE_DRIVER_H_
#define SERVER_MASTER_NODE_DRIVER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/net/master_list.h"
#include "core/net/stall_detector.h"
#include "core/node/node.h"
#include "core/node/perform.h"
#include "net/event_loop.h"
#include "net/peer/peer_transport.h"
#include "net/resolver.h"
#include "server/master/audit/audit_log.h"
#include "server/master/config/config.h"
#include "server/master/latency/step_times.h"
#include "server/master/node_devices.h"
#include "server/master/open_calls.h"
#include "server/master/rpc/forwarding_link.h"
#include "server/master/rpc/node_client.h"
#include "server/master/rpc/write_shares.h"
#include "server/master/status/mirror_status.h"
#include "storage/meta_directory.h"

namespace jfs::master {

// Runs the pure node between real disks and peers. It collects the inputs of a loop iteration,
// steps the node once with all of them, and performs the output. Lives on the loop's thread.
class NodeDriver final : public NodeClient,
                         public ForwardingLink,
                         private net::PeerTransport::Receiver {
 public:
  struct Hooks {
    // The node has stepped, and its replies are about to be answered.
    std::function<void()> before_replies = [] {};
    // The id of the cluster is known, or has changed. It is zero until the cluster is formed.
    std::function<void(ClusterId)> on_cluster = [](ClusterId) {};
    // The set of masters has changed, and so has config.security.masters.
    std::function<void()> on_masters = [] {};
    // Returns the configuration as it is on disk now.
    std::function<absl::StatusOr<Config>()> read_config;
    // Another master has forwarded a call, or answered one.
    std::function<void(NodeId, const Forwarding&)> on_forwarding = [](NodeId, const Forwarding&) {};
  };

  // Opens log, state, audit log and the port for peers. All pointers must outlive the driver.
  static absl::StatusOr<std::unique_ptr<NodeDriver>> Open(const Config* config,
                                                          storage::MetaDirectory* meta,
                                                          net::EventLoop* loop);
  ~NodeDriver() override;
  void set_hooks(Hooks hooks) { hooks_ = std::move(hooks); }

  // Call it at the end of every loop iteration. The first call starts the node. It stops the loop
  // after a fatal error, and when a drain has ended.
  void Step();
  // Hands leadership over.
  void Drain();
  // If the meta directory is a copy and the master votes again, records that the master's promises
  // are in this place from now on. Call it now and then.
  void AcceptPlace();
  // Logs an open upgrade, and its finalization, once each. Call it now and then.
  void LogUpgrade();
  // Returns whether this master has just lost its leader, and expects another one at any moment.
  bool AwaitsLeader();

  // NodeClient
  void Submit(ns::Command command, CallContext context, Done done) override;
  void Submit(ns::ReadRequest read, ns::Position seen, CallContext context, Done done) override;
  void RenewLeases(std::vector<std::string> holders, Done done) override;
  absl::Status PrepareForPeers() override;
  void ChangeMasters(raft::ChangeRequest request, Done done) override;
  std::string FindLinkFailure(NodeId peer) const override;
  void Deliver(node::Input input) override { inputs_.push_back(std::move(input)); }
  ns::NamespaceId NamespaceOf(uint32_t listener) const override;
  protocol::LocalState Local(ns::NamespaceId ns) const override;
  std::optional<ns::Reply> Recovering() const override;
  bool serving() const override { return node_->serving(); }
  node::NodeStatus status() const override { return node_->status(); }
  const ns::Namespace* state() const override { return node_->state(); }
  const kv::View& rows() const override { return node_->rows(); }
  // ForwardingLink
  NodeId ForwardingTarget() const override;
  bool SendForwarding(NodeId to, const Forwarding& message) override;

  size_t open_calls() const { return calls_.size(); }

  // Leaves `time_left` unset.
  MirrorFacts Mirror() const;
  const absl::Status& fatal() const { return fatal_; }
  bool draining() const { return draining_; }
  const std::shared_ptr<net::MasterList>& announced() const { return announced_; }
  ClusterId cluster() const { return cluster_.value_or(ClusterId{}); }
  NodeDevices& devices() { return *devices_; }
  AuditLog* audit() { return audit_.get(); }                        // null if it is off
  const net::PeerTransport* peers() const { return peers_.get(); }  // null without peers
  const StepTimes& step_times() const { return step_times_; }
  WriteTimes& write_times() { return calls_.write_times(); }

 private:
  NodeDriver(const Config* config, storage::MetaDirectory* meta, net::EventLoop* loop)
      : config_(*config), meta_(meta), loop_(loop) {}
  absl::Status ListenForPeers(const Config& config);
  absl::Status FollowMasters(const raft::Membership& membership);
  void OnPayload(const node::PeerHello& hello, SharedBytes payload) override;
  void OnForwarding(NodeId from, std::string_view bytes);
  void OnGone(NodeId peer) override { Deliver(raft::PeerGone{peer}); }
  void Perform(node::Output output);
  void UpdateIdentity(bool reconfigured);

  // What node::Perform calls.
  friend void node::Perform<NodeDriver>(node::Output output, NodeDriver* driver);
  static void Report(const std::vector<Event>& events);
  void Fail(absl::Status fatal);
  void Send(node::SendPayload send);
  void StartWrites(std::vector<log::DiskRequest> requests) {
    devices_->StartWrites(std::move(requests));
  }
  void StartJobs(std::vector<node::Job> jobs) { devices_->jobs().Start(std::move(jobs)); }
  void Call(node::CallMirror call) { devices_->mirror().Start(std::move(call)); }
  bool running() const { return fatal_.ok(); }
  void Answer(std::vector<node::ClientReply> replies);
  void EndDrained();
  void WakeAt(Micros deadline);

  const Config& config_;
  std::vector<std::string> port_settings_;  // their names, by listener
  storage::MetaDirectory* const meta_;
  net::EventLoop* const loop_;
  Hooks hooks_;
  std::vector<node::Input> inputs_;  // for the next step
  std::unique_ptr<NodeDevices> devices_;
  std::unique_ptr<node::Node> node_;
  std::unique_ptr<AuditLog> audit_;
  std::unique_ptr<net::Resolver> resolver_;
  std::unique_ptr<net::PeerTransport> peers_;
  net::HostPort own_peer_ = config_.own_peer;
  const std::shared_ptr<net::MasterList> announced_ =
      std::make_shared<net::MasterList>(std::vector<net::HostPort>());
  OpenCalls calls_;
  WriteShares write_shares_{[this](const ns::Operation& operation) {
    return state() == nullptr ? 0 : state()->SnapshotWeightOf(operation);
  }};
  net::StallDetector stalls_{net::EventLoop::Now()};
  Micros deadline_;  // of the next step without inputs
  net::EventLoop::TimerId timer_;
  std::optional<ClusterId> cluster_;  // unset while the node reads its log
  bool identity_final_ = false;
  bool followed_ = false;  // a leader that it heard, at the last call of AwaitsLeader
  Micros awaits_leader_until_;
  NodeId older_leader_;     // its last message as the leader came from an earlier release
  bool upgrading_ = false;  // as last logged
  bool started_ = false;
  bool draining_ = false;
  absl::Status fatal_;
  StepTimes step_times_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_NODE_DRIVER_H_
