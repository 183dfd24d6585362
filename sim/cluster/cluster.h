#ifndef SIM_CLUSTER_CLUSTER_H_
#define SIM_CLUSTER_CLUSTER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "absl/functional/any_invocable.h"

#include "core/base/identity.h"
#include "core/node/io.h"
#include "core/ns/api/request.h"
#include "sim/cluster/call_source.h"
#include "sim/cluster/disk_promises.h"
#include "sim/cluster/painter.h"
#include "sim/cluster/process.h"
#include "sim/cluster/run_config.h"
#include "sim/cluster/wire_tap.h"
#include "sim/mirror_store/mirror_service.h"
#include "sim/network/network.h"
#include "sim/oracle/client_oracle.h"
#include "sim/oracle/clock_oracle.h"
#include "sim/oracle/committed_history.h"
#include "sim/oracle/follower_oracle.h"
#include "sim/oracle/journal_oracle.h"
#include "sim/oracle/lease_oracle.h"
#include "sim/oracle/raft_oracle.h"
#include "sim/oracle/upgrade_oracle.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// All masters of one cluster, the network between them and to the clients, and the oracles that
// look on after every step.
class Cluster : public NetworkHost, public ProcessHost {
 public:
  // Null: the connection broke, or nobody listens. Not called at all if request or answer was lost.
  using Answer = absl::AnyInvocable<void(const node::ClientReply*) &&>;

  // `generation` counts the clusters of a run, all of which know the same store of mirrors.
  Cluster(World* world, Probes* probes, const RunConfig& config, uint64_t generation,
          MirrorService* service);
  ~Cluster() override;

  void StartAll();
  // `watcher` is called inside the step in which a master gets another role, phase or set of member
  // disks.
  void WatchTurningPoints(std::function<void(NodeId)> watcher) {
    on_turning_point_ = std::move(watcher);
  }
  // A client's call to `to`; `decision` names this attempt. `seen`: see node::ClientRead.
  void Submit(NodeId to, Call call, ns::Position seen, DecisionKey decision, Answer answer);
  // A call of a service inside the master's process, which nothing delays or loses. REQUIRES: the
  // process runs.
  void SubmitLocally(NodeId to, Call call, Answer answer) {
    Arrive(to, std::move(call), {}, std::nullopt, std::move(answer));
  }

  // All machines, numbered from 1. These include removed masters, and those that wait to be added.
  const std::vector<NodeId>& nodes() const { return nodes_; }
  // Those of the newest committed configuration.
  bool IsMember(NodeId node) const;
  std::vector<NodeId> members() const;
  // Returns the member that a client tries after `node`.
  NodeId After(NodeId node) const;
  // Adds a machine whose master waits to join, and does not start it.
  NodeId AddMachine();
  static raft::Address AddressOf(NodeId node);
  Process& process(NodeId node) { return *processes_[node.value - 1]; }
  const Process& process(NodeId node) const { return *processes_[node.value - 1]; }
  Network& network() { return network_; }
  CommittedHistory& history() { return history_; }
  const CommittedHistory& history() const { return history_; }
  ClientOracle& clients() { return clients_; }
  // The node's disk is new: it may know nothing.
  void ForgetDisk(NodeId node);
  const RunConfig& config() const { return config_; }
  // Returns whether masters of the last release may belong to this cluster.
  bool mixed() const { return config_.options.released != nullptr && generation_ == 0; }
  // Returns whether the cluster uses something that the last release does not know.
  bool IsUpgradeFinal() { return upgrades_.IsFinal(); }
  // Returns the oracle of a cluster whose log is in Tablestore, or null.
  const JournalOracle* journal() const { return journal_.get(); }

  // Kills the process and starts it again later, unless it has been left down for good.
  void Crash(NodeId node, Duration restart_after);
  void StartIfDown(NodeId node);
  // While starts are held nothing is started, whoever asks.
  void HoldStarts(bool hold) { starts_held_ = hold; }
  // The node stays as it is for ever.
  void LeaveDown(NodeId node) { left_down_.at(node.value - 1) = true; }
  // Data of this node was destroyed: it may stop by itself until ExcuseOver(). Calls nest.
  void Excuse(NodeId node) { ++excuses_.at(node.value - 1); }
  void ExcuseOver(NodeId node) { --excuses_.at(node.value - 1); }
  // Clients reach `node` again only then.
  void CutClients(NodeId node, Micros until) { clients_cut_.at(node.value - 1) = until; }
  // `node` reaches Tablestore again only then.
  void CutTablestore(NodeId node, Micros until) { tablestore_cut_.at(node.value - 1) = until; }
  // From now on what a disk holds and what it had promised are two things: quorum durability is no
  // longer verified by what the disks hold. `node` is the one whose disk it is, until Repaired().
  void NoteDestroyed(NodeId node);
  void Repaired() { victim_.reset(); }
  // All masters are down. Replaces all disks but that of `left`, and lets a new cluster begin with
  // it. Returns false, and changes nothing, if that disk lacks something committed.
  bool BeginAgainWith(NodeId left);
  // The one node whose disk may have lost something.
  std::optional<NodeId> victim() const { return victim_; }

  // REQUIRES: the master has a Raft log, and has written no entry for longer than its idle
  // watermark takes.
  void CheckIdleLog(NodeId node) const;

  // The greatest sequence that a leader has called mirrored, by its status or by what it
  // replicated: a recovery must not lose it.
  uint64_t mirrored() const { return mirrored_; }

  uint64_t process_check_failures() const { return check_failures_; }

  // NetworkHost
  bool Listening(NodeId node) const override;
  node::PeerHello Hello(NodeId from, NodeId to, node::Lane lane) const override;
  void Deliver(NodeId to, node::PeerPayload payload) override;
  // ProcessHost
  void SendToPeer(NodeId from, node::SendPayload payload) override;
  void Stepped(NodeId node, const Master& master, const node::Output& output) override;
  void CallMirror(NodeId node, uint64_t run, node::CallMirror call) override;
  void Answered(NodeId node, uint64_t run, node::ClientReply reply) override;
  bool MayForget(NodeId node) const override { return promises_.OthersHold(node, members()); }
  void Died(NodeId node, Death death) override;

 private:
  struct Pending {
    Call call;
    std::optional<DecisionKey> decision;  // not set for a local call
    Answer answer;
    Micros arrived;
    raft::EntryId place;  // of its answer in the history
  };
  using PendingKey = std::tuple<NodeId, uint64_t, node::CallHandle>;

  void Arrive(NodeId to, Call call, ns::Position seen, std::optional<DecisionKey> decision,
              Answer answer);
  void CheckFlushed(NodeId node, const node::NodeStatus& status) const;
  void CheckMembers(NodeId node, const node::NodeStatus& status) const;
  void CheckDirectoryChanges(NodeId node, const node::Output& output) const;
  void CheckDurable(const node::ClientReply& reply);
  // Returns what is left of a master's log after a crash now. Violates if it cannot be recovered.
  log::RecoveredLog LogOf(NodeId node) const;
  // Shows what has been committed since to the oracles of file leases and clocks.
  void SeeCommitted();
  // What the log asks for when it can make nothing of its files.
  void OperatorMovesLogAway(NodeId node, const absl::Status& verdict);
  // Returns false if the master has not asked for a newer version, or had no reason to.
  bool OperatorUpgrades(NodeId node, const absl::Status& verdict);
  void OperatorEmptiesDisk(NodeId node, const absl::Status& verdict);
  void DropPending(NodeId node);
  // Violates unless a process had a good reason to end. Does what its last words ask for.
  void CheckDeath(NodeId node, const Death& death);
  void CountAcrossVersions(NodeId from, const node::SendPayload& payload);
  void SeeAnswer(NodeId node, const node::ClientReply& reply);
  void SeeFence(const mirror::Fence& fence);
  void SeeMirror(NodeId node, const node::Node& state);
  void CheckAwaited(NodeId node, const Call& call, const node::ClientReply& reply) const;

  World* world_;
  Probes* probes_;
  RunConfig config_;
  const uint64_t generation_;
  MirrorService* service_;
  uint64_t mirrored_ = 0;
  uint64_t stale_since_ = 0, backfill_ = 0;  // the latest ones that were seen
  std::vector<NodeId> nodes_;
  Network network_;
  Painter painter_;
  std::function<void(NodeId)> on_turning_point_;
  std::vector<std::tuple<raft::Role, node::Phase, raft::LogIndex>> standings_;  // with the members
  CommittedHistory history_;
  ClientOracle clients_;
  FollowerOracle followers_;
  RaftOracle raft_oracle_;
  std::unique_ptr<JournalOracle> journal_;  // instead
  LeaseOracle file_leases_;
  ClockOracle clocks_;
  UpgradeOracle upgrades_{&history_};
  uint64_t committed_seen_ = 0;  // of all entries, how many
  DiskPromises promises_;
  std::vector<std::unique_ptr<Process>> processes_;
  WireTap wire_tap_{&processes_};
  std::vector<int> excuses_;
  std::vector<bool> left_down_;
  bool starts_held_ = false;
  std::vector<Micros> clients_cut_, tablestore_cut_;
  bool destroyed_ = false;
  std::optional<NodeId> victim_;
  uint64_t last_handle_ = 0;
  uint64_t acknowledged_ = 0;
  uint64_t check_failures_ = 0;
  std::map<PendingKey, Pending> pending_;
};

}  // namespace jfs::sim

#endif  // SIM_CLUSTER_CLUSTER_H_
