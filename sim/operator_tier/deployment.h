#ifndef SIM_OPERATOR_TIER_DEPLOYMENT_H_
#define SIM_OPERATOR_TIER_DEPLOYMENT_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/raft/raft.h"
#include "sim/blocks/cluster_masters.h"
#include "sim/blocks/master_group.h"
#include "sim/cluster/process.h"
#include "sim/mirror_store/mirror_service.h"
#include "sim/network/network.h"
#include "sim/operator_tier/call_drill.h"
#include "sim/operator_tier/call_masters.h"
#include "sim/operator_tier/client_ports.h"
#include "sim/operator_tier/damaged_master.h"
#include "sim/operator_tier/fault_periods.h"
#include "sim/operator_tier/heartbeat_port.h"
#include "sim/operator_tier/oracles/histories.h"
#include "sim/operator_tier/oracles/history_oracle.h"
#include "sim/operator_tier/setup.h"
#include "sim/world/threads.h"

namespace jfs::sim {

// The masters of one cluster, as an operator installs them: each is a node::Node with its log and
// state on simulated disks. Unlike a Cluster it can begin with any state, and
// any number of them can run at once. It must outlive the events of its world.
class Deployment final : public MasterGroup, private ProcessHost, private NetworkHost {
 public:
  static constexpr uint64_t kRetryCacheShare = 4 << 10;  // bytes for each user
  static constexpr uint32_t kSubtreeRowsPerStep = 3;

  // `number` is unique in the run. The masters do not run yet. With `journal`, they have the
  // backend `ots`.
  Deployment(World* world, Probes* probes, const FaultPeriods* faults, Histories* histories,
             uint64_t number, uint64_t masters, const Setup& setup, bool journal = false);

  // Returns the true time, which all clocks show until they are stepped.
  static WallMillis TrueTime(const World& world);

  // The disks are replaced by ones with this history. REQUIRES: no master runs.
  void ContinueHistory(CommittedHistory* history);
  // Prepares a master's disks for a new cluster. REQUIRES: no master runs.
  void Rescue(Process* founder);
  // Only while this is set may a master give up its disk for a recovery.
  void set_may_yield(bool may) { may_yield_ = may; }
  // Returns null if the run has abandoned the model.
  CommittedHistory* history() const {
    return histories_->abandoned() ? nullptr : &oracle_->history();
  }
  void AbandonModel() { histories_->Abandon(); }

  // Edits the configuration files, for the next start. `service` may be null.
  void Configure(const node::MirrorConfig& mirror, MirrorService* service);
  // Starts the masters that do not run.
  void Start() override;
  void CutPower();
  // The master starts again after `down`, unless the power has been cut.
  void Crash(NodeId node, Duration down);
  // Starts two more masters, and asks the sole one to add them. It can be repeated.
  void Grow();
  // Adds a machine that may join the cluster. It does not run yet.
  NodeId AddMachine();
  void StartIfDown(NodeId node);
  // Shuts down a master that has been removed, for good. There is at most one.
  void Retire(NodeId node);
  NodeId retired() const { return retired_; }
  // Restarts a master with a wrong configuration, and waits until it has refused that. Its
  // next start has the right one.
  void ExpectRefusal(NodeId node, const node::Config& wrong);
  // Restarts a master with this configuration, and waits until it leads.
  void LeadWith(NodeId node, const node::Config& config);
  // For the next start of all masters.
  void SetSettings(const ns::Settings& settings, const std::map<std::string, std::string>& ports);
  // For the masters that run or start from now on. The data servers with these names stay drained.
  void Exclude(std::set<std::string, std::less<>> names);
  bool has_journal() const { return options_.config.journal.has_value(); }
  bool grown() const { return masters_.size() > options_.config.raft.initial_members.size(); }
  // While the link is down, no request reaches the mirror, and a directory is not mounted.
  void SetMirrorLink(bool up);

  // Until then, no client and no data server reaches the master.
  void CutOffClients(NodeId node, Micros until) { cut_off_until_[node] = until; }

  // A destroying fault has struck. REQUIRES: CanSpareMaster() before it.
  void NoteDamage(Process* master, Duration settling_time);
  // Call it every second.
  void CheckRepaired();
  // Waits until no master is damaged, and there is a leader.
  void AwaitRepaired() const;

  // Returns the master that serves clients, or null.
  Process* leader() const;
  // Waits for it, and throws a Violation if none comes.
  Process& AwaitLeader() const;
  uint64_t mirror_requests() const { return mirror_requests_; }
  // Returns how often a master has logged an error with these words.
  size_t CountErrors(std::string_view words) const;
  uint64_t number() const { return number_; }
  Network& network() { return network_; }
  const std::vector<std::unique_ptr<Process>>& masters() const { return masters_; }
  // Returns them without one that has been removed.
  std::vector<Process*> members() const;
  MirrorService* mirror_service() const { return service_; }
  // REQUIRES: it has been started.
  const std::shared_ptr<blocks::BlockManager>& ManagerOf(NodeId node) const {
    return heartbeats_.at(node).manager();
  }

  // Returns whether three voters run and have the whole log.
  bool CanSpareMaster() const;

  ns::CallId NextCallId();
  // Sends a call to the master at one of AddressesAt. Returns the error of its plan.
  absl::StatusOr<CallAttempt> Dial(const net::HostPort& address, const ClientCall& call,
                                   bool declared_retry);
  // Hands a call to one master. REQUIRES: it runs.
  void Submit(NodeId node, ClientPorts::Call call, Cluster::Answer done);
  std::optional<HeartbeatResponse> TakeHeartbeat(const net::HostPort& address,
                                                 const blocks::DataServerInfo& server,
                                                 const blocks::CacheReport& cached);

  // Like Hadoop's client, it repeats a call with the same id until the faults are over.
  absl::StatusOr<Answer> Ask(Planner plan) override;
  absl::StatusOr<Answer> AskAs(const ns::Caller& caller, const ns::CallId& id, Planner plan,
                               ns::NamespaceId ns = 1);
  // A Rack calls TakeHeartbeat instead.
  void Heartbeat(const blocks::DataServerInfo& /*server*/) override {}
  void Leave(const std::string& server) override;
  void Watch(Watcher /*watcher*/) override {}
  // These wait for a leader.
  const ns::Namespace& state() const override { return *AwaitLeader().node().state(); }
  const kv::MemoryStore::Map& rows() const override {
    return AwaitLeader().state().store().contents();
  }
  ns::Reply Query(ns::Query query) const override;

 private:
  // Returns null unless a master that runs can be reached there.
  Process* FindReachable(const net::HostPort& address);
  Process& process(NodeId node) const { return *masters_[node.value - 1]; }
  // Throws a Violation if its last step has read too many rows.
  void CheckCost(const Process& master);
  void YieldSoon(NodeId node);

  bool Listening(NodeId node) const override { return process(node).running(); }
  node::PeerHello Hello(NodeId from, NodeId to, node::Lane lane) const override;
  void Deliver(NodeId to, node::PeerPayload payload) override;

  void SendToPeer(NodeId from, node::SendPayload payload) override;
  void Stepped(NodeId node, const Master& master, const node::Output& output) override;
  void CallMirror(NodeId node, uint64_t run, node::CallMirror call) override;
  void Answered(NodeId node, uint64_t run, node::ClientReply reply) override;
  bool MayForget(NodeId /*node*/) const override { return false; }
  void Died(NodeId node, Death death) override;

  World* const world_;
  Probes* const probes_;
  const FaultPeriods* const faults_;
  Histories* const histories_;
  std::optional<HistoryOracle> oracle_;
  const uint64_t number_;
  const PlantedBugs bugs_;
  Network network_;
  ClientPorts ports_;
  CallDrill drill_{world_, number_, bugs_};
  const std::shared_ptr<net::MasterList> list_;  // of the users
  net::MasterSelector selector_;                 // as the last call of Ask has left it
  uint64_t power_cuts_ = 0, mirror_requests_ = 0;
  raft::Term serving_term_;  // the highest in which a master has served since the last power cut
  ProcessOptions options_;
  std::vector<std::unique_ptr<Process>> masters_;
  std::map<NodeId, HeartbeatPort> heartbeats_;
  std::map<NodeId, Micros> cut_off_until_;
  std::optional<DamagedMaster> damaged_;
  std::map<std::pair<raft::Term, std::string>, size_t> errors_;  // with their counts
  uint64_t committed_ = 0;                                       // as the last leader knew it
  NodeId retired_, refusing_;
  node::Config corrected_;  // what `refusing_` gets once it has refused
  std::set<std::string, std::less<>> excluded_;
  std::map<NodeId, uint64_t> commands_applied_;  // before this step
  MirrorService* service_ = nullptr;
  bool mirror_link_ = true, may_yield_ = false;
  std::set<NodeId> unidentified_;  // have started while the directory was not mounted
  int32_t last_call_ = 0;
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_DEPLOYMENT_H_
