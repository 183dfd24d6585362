#ifndef CORE_NODE_NODE_IMPL_H_
#define CORE_NODE_NODE_IMPL_H_

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/random.h"
#include "core/node/applied_row.h"
#include "core/node/calls.h"
#include "core/node/clock_agreement.h"
#include "core/node/file_leases.h"
#include "core/node/follower_reads.h"
#include "core/node/mirror_coordinator.h"
#include "core/node/mirror_wait.h"
#include "core/node/node.h"
#include "core/node/snapshot_receiver.h"
#include "core/node/snapshot_sender.h"
#include "core/node/snapshot_wire.h"

// The implementation of Node. Each source file has one subject:
//   node.cc           turns and inputs
//   node_start.cc     recovery
//   node_log.cc       what Raft tells the log, the peers and the callers
//   node_apply.cc     applying, reads, flushing, the leader's own commands
//   node_leases.cc    leases of writers, and access times
//   node_follower_reads.cc  reads at a master that does not lead
//   node_mirror.cc    the mirror
//   node_snapshot.cc  sending and receiving snapshots
//   node_state_loss.cc  what happens when the state cannot be used
namespace jfs::node {

// If there is a leader, but no master can send a state for so long, the disks of all of them may
// have failed for a moment. Then the process ends, and its next start tries the old state again.
inline constexpr Duration kStatePatience = 300 * kSecond;

// A master that waits for others to form a cluster says so this often.
inline constexpr Duration kMissingInterval = 30 * kSecond;

// A master of an older version holds the others back until it has been silent for so long. That
// covers its restart. If it is gone for good, the cluster must be able to heal without it.
inline constexpr Duration kOldMasterPatience = 60 * kSecond;

// Returns how much of a step's read_rows_per_step an answer uses.
uint64_t RowsOf(const ns::Reply& reply);

class Node::Impl {
 public:
  Impl(Config config, kv::StateStore* store, Micros now, uint64_t seed);

  Output Start(Micros now);
  Output Step(Micros now, WallMillis wall, std::span<const Input> inputs);
  bool LeaseValid(Micros now) const;
  bool serving() const;
  void ReadStatus(NodeStatus* out) const;
  MirrorStatus mirror_status() const;
  std::optional<mirror::UploadStatus> upload_status() const { return mirror_.upload(); }
  void GiveUpMirror() { mirror_.GiveUp(); }
  const ns::Namespace* state() const { return namespace_.get(); }
  const raft::Entry* entry(raft::LogIndex index) const;
  const kv::View& rows() const { return *store_; }

 private:
  struct WaitingRead;

  // node.cc
  void Take(const Input& input);
  void TakeClientCommand(ClientCommand call);
  void TakePeerPayload(const PeerPayload& payload);
  // Returns a master that could not apply a command of this feature level, or NodeId{}. If the
  // state has that level already, such a master is lost anyway, and does not count.
  NodeId FindTooOld(uint64_t feature_level) const;
  void FinishTurn();
  void Fail(absl::Status status);
  void Say(Event::Severity severity, std::string text);
  void NoteRaftChanges();
  void NoteFormation();
  Micros NextDeadline() const;

  // node_start.cc
  void OnRecovery(log::RecoveryOutput output);
  void BeginRunning();
  absl::Status ReadState(std::optional<AppliedRow>* row);
  absl::Status LeaveEarlierCluster(const raft::Membership& membership);
  absl::Status CheckNamespace();
  // A master that starts with an old name of a namespace ends. If a namespace is renamed while a
  // master runs, the master goes on and says what to do: the old name still leads to the files.
  void CheckNames();

  // node_log.cc
  void StepRaft(raft::Input input);
  void TakeRaftOutput(raft::Output output);
  void Persist(const raft::Persist& order);
  void ReleaseHeld();
  void OnLog(log::LogOutput output);
  void SendRaft(const raft::Message& message);
  void TellClock(const raft::Message& before);
  void HearClock(NodeId from, WallMillis wall);
  // Sets the time that changes get.
  void AgreeOnTime();
  // Returns whether this is the only master, or has heard the clock of another one.
  bool TimeIsConfirmed() const;
  void OnReadOutcome(const raft::ReadOutcome& outcome);

  // node_apply.cc
  void ApplyCommitted();
  bool ReadsReady() const;
  void ServeReads();
  void ProposeWaiting();
  void ProposeLeaderCommands();
  Micros FinishDeletesDue() const;
  void MaybeFlush();
  void OnStateFlushed(const StateFlushed& flushed);

  // node_leases.cc
  FileLeases& LeasesOfTerm();
  // Both return false if the client must try again: a proposal that may end its lease is undecided.
  bool JudgeLease(ns::Command* command);
  template <typename Op>
  bool JudgeLeaseAt(ns::NamespaceId ns, Op* op);
  void ReleaseDueLeases();
  void NoteAccess(const ns::ReadRequest& request, const ns::Reply& reply);
  void ProposeAccessTime(const FileAccessed& access);

  // node_follower_reads.cc
  bool Observes() const;
  // Returns why this master cannot answer any read as a follower now, or null.
  const char* FindWhyNotReadable() const;
  void TakeClientRead(const ClientRead& read);
  // Refuses a read, so that its client goes to another master.
  void SendOn(CallHandle call, const char* why);
  // Steps Raft, and notes what a leader says to be committed.
  void TakeRaftMessage(raft::Message message);
  void ServeFollowerReads();
  // These send a payload of follower reads, unless that master is too old for it. It may get lost.
  void TellPeer(NodeId to, Lane lane, const PeerBody& body);
  void TellLeader(Lane lane, const PeerBody& body);
  // A follower that gets no entries, because it waits for a snapshot, must learn that it is behind.
  void TellCommit(const raft::Message& before);
  void OnCommitWanted(NodeId from);

  // node_mirror.cc
  bool InRecovery() const;
  // Returns whether the mirror settings of the masters still matter: the cluster has not decided
  // about a mirror yet, or is in recovery.
  bool MirrorOpen() const;
  absl::Status CheckMirror() const;
  bool StepMirror(const raft::RoleSummary& raft);
  // Keeps back the answers that are newer than the mirror, if the configuration asks for it.
  void HoldAnswers();
  void TellMirrorSetting();
  Micros TellDue() const;

  // node_snapshot.cc
  void BeginSnapshot(NodeId to);
  void OnSnapshotOffer(NodeId from, const SnapshotOffer& offer);
  void OnStagedInstalled(const StagedInstalled& installed);
  void MaybeInstall();
  void SweepSenders();
  // Returns whether a snapshot that ends with `at` would bring this master forward.
  bool Helps(raft::EntryId at) const;
  // Returns the transfer with this number to `to`, or null if it has ended.
  SnapshotSender* FindSender(uint64_t transfer, NodeId to);

  // node_state_loss.cc
  // Returns whether the other masters can replace a state that failed with `status`.
  bool OthersCanReplace(const absl::Status& status) const;
  // The state store returned an error, or contradicts itself. Goes on without a state, or stops.
  void OnStateFailure(absl::Status status);
  // Stops. If no other master can help, also says what can.
  void FailWithoutState(absl::Status status);
  void RefuseRead(const WaitingRead& read);
  void AskForState();
  Micros AskDue() const;
  void OnStateWanted(NodeId from);
  void OnStatePromised();
  // Returns whether another master serves, or could serve in the place of this leader.
  bool HasSuccessor() const;

  struct WaitingRead {
    CallHandle call;
    ns::ReadRequest request;
    bool by_lease = false;
    std::vector<std::string> renew;  // if set, this is no read: renew their leases
  };
  // A batch that the log is writing, and what to tell Raft when it is durable.
  struct PendingPersist {
    uint64_t log_token = 0;
    std::optional<raft::Durable> durable;  // unset: the node's own batch
  };
  // Lets the leader repeat a proposal of its own only after a second: the last one may be under
  // way.
  class AskedOnce {
   public:
    bool MayAsk(raft::Term term, Micros now) {
      if (term_ == term && now < at_ + kSecond) return false;
      term_ = term;
      at_ = now;
      return true;
    }

   private:
    raft::Term term_;
    Micros at_;
  };
  // The feature level that another master has named last.
  struct PeerLevel {
    uint64_t known = 0;
    Micros heard_at;
  };
  struct HeldMessages {
    raft::PersistToken after;
    std::vector<raft::Message> messages;
  };

  Config config_;
  kv::StateStore* store_;
  uint64_t seed_;
  Phase phase_ = Phase::kRecovering;
  Micros now_;
  WallMillis own_wall_;  // what this machine's clock shows
  WallMillis wall_;      // what the masters have agreed on; zero: nothing yet
  ClockAgreement clocks_;
  std::map<NodeId, Micros> clock_told_;
  std::map<NodeId, PeerLevel> peer_levels_;
  Output out_;

  std::unique_ptr<log::Recovery> recovery_;
  std::unique_ptr<log::Log> log_;
  std::unique_ptr<raft::Raft> raft_;
  std::unique_ptr<ns::Namespace> namespace_;
  Incarnation incarnation_;
  std::string damage_;              // what the log's recovery found
  bool log_damaged_ = false;        // the log does not know yet that it is repaired
  bool disk_low_at_start_ = false;  // reported before `raft_` existed

  // Raft takes one input at a time. Inputs that its own output causes at once wait here.
  std::deque<raft::Input> raft_inputs_;
  bool stepping_raft_ = false;

  // Persistence.
  uint64_t last_log_token_ = 0;
  std::deque<PendingPersist> pending_persists_;
  raft::PersistToken durable_token_;
  std::deque<HeldMessages> held_;
  std::string last_hard_state_;  // encoded; a reset of the log writes it again
  Micros raft_deadline_ = kNever;
  Micros last_append_;

  // Applying.
  raft::EntryId applied_;
  raft::LogIndex commit_end_;  // first index not known to be committed
  raft::LogIndex log_end_at_start_;
  bool names_old_ = false;  // a namespace has another name than in the configuration
  AppliedRow applied_row_;
  kv::WriteBatch apply_batch_;  // kept between turns only to reuse its memory

  // Calls.
  Calls calls_;
  std::vector<WaitingRead> new_reads_;  // of this turn
  raft::ReadId last_read_id_;
  std::map<raft::ReadId, std::vector<WaitingRead>> asked_reads_;
  std::multimap<raft::LogIndex, WaitingRead> ready_reads_;
  FollowerReads follower_reads_;
  StateAge state_age_;

  // The leader's own commands.
  raft::Term stamped_term_;  // of the last batch stamped
  Micros last_stamp_;
  Micros last_finish_deletes_;
  AskedOnce limits_asked_;
  AskedOnce namespaces_asked_;
  raft::LogIndex finish_deletes_at_;  // `applied_` at the last proposal
  bool was_leader_ = false;
  bool was_ready_ = false;  // leader, and may propose by itself
  NodeId last_leader_;
  NodeId last_rival_;
  Micros say_missing_at_;
  bool last_recovering_ = false;

  // What the leader knows about open files.
  FileLeases leases_;
  raft::Term leases_term_;          // in which `leases_` began
  std::set<ns::InodeId> accessed_;  // access time was proposed recently
  Micros accessed_since_;

  // The mirror.
  MirrorCoordinator mirror_;
  MirrorWait mirror_wait_;
  NodeId told_;  // the leader that last got this master's mirror setting
  Micros last_told_;

  // Flushing.
  std::optional<JobToken> flush_job_;
  raft::EntryId state_durable_;
  uint64_t log_bytes_at_flush_ = 0;
  raft::LogIndex excess_at_flush_;  // Raft was told to drop the entries up to here
  ClusterId durable_cluster_;       // that the durable state names
  ClusterId flushed_cluster_;       // the same, once the flush under way is done

  // Snapshots.
  JobTokens job_tokens_;
  uint64_t last_transfer_ = 0;
  std::vector<std::unique_ptr<SnapshotSender>> senders_;
  SnapshotReceiver receiver_;
  std::optional<JobToken> install_job_;

  // Without a state.
  std::string state_damage_;  // why there is none; empty: there is one
  Micros give_up_at_ = kNever;
  NodeId asked_;  // the leader that was asked last for a state
  Micros last_asked_;
  Duration ask_pause_ = 0;

  bool draining_ = false;
  Micros drain_started_;

  // Counters for ReadStatus.
  uint64_t snapshots_sent_ = 0, snapshots_installed_ = 0;
  uint64_t commands_applied_ = 0, leader_reads_ = 0;
  uint64_t follower_answers_ = 0, follower_refusals_ = 0;
  uint64_t entries_persisted_ = 0, log_batches_ = 0;
};

}  // namespace jfs::node

#endif  // CORE_NODE_NODE_IMPL_H_
