#ifndef CORE_NODE_RAFT_RAFT_NODE_H_
#define CORE_NODE_RAFT_RAFT_NODE_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/node/calls.h"
#include "core/node/mirror_coordinator.h"
#include "core/node/mirror_wait.h"
#include "core/node/node.h"
#include "core/node/raft/applier.h"
#include "core/node/raft/leader_tasks.h"
#include "core/node/raft/peers.h"
#include "core/node/raft/raft_storage.h"
#include "core/node/raft/read_queue.h"
#include "core/node/raft/role_reporter.h"
#include "core/node/raft/rollback_guard.h"
#include "core/node/raft/settings_keeper.h"
#include "core/node/raft/snapshot_manager.h"
#include "core/node/raft/state_flusher.h"
#include "core/node/raft/state_request.h"
#include "core/node/startup/startup.h"

namespace jfs::node {

// A master whose log is replicated with Raft. It owns the phase and the order of a step, and routes
// inputs between Raft and its parts. The parts neither step Raft nor change the phase: they return
// what Raft must hear, and their errors.
class RaftNode final : public Node {
 public:
  // See MakeNode.
  RaftNode(Config config, kv::StateStore* store, Micros now, uint64_t seed);

  Output Start(Micros now) override;
  Output Step(Micros now, WallMillis wall, std::span<const Input> inputs) override;
  bool LeaseValid(Micros now) const override;
  bool serving() const override;
  NodeId leader() const override {
    return raft_ == nullptr ? NodeId{} : raft_->role_summary().leader;
  }
  void ReadStatus(NodeStatus* status) const override;
  MirrorStatus mirror_status() const override;
  const ns::Namespace* state() const override {
    return raft_ == nullptr ? nullptr : applier_.state();
  }
  const raft::Entry* entry(raft::LogIndex index) const override;
  const kv::View& rows() const override { return applier_.rows(); }

  // Returns a part of mirror_status(), or nothing if this master does not upload. It is cheap.
  std::optional<mirror::UploadStatus> upload_status() const { return mirror_.upload(); }
  // Resigns as writer of the mirror (mirror::Uploader::GiveUp) with the next step.
  void GiveUpMirror() { mirror_.GiveUp(); }

 private:
  bool running() const { return phase_ == Phase::kRunning; }
  StepContext context() { return {now_, peers_.wall(), phase_, raft_->role_summary(), &out_}; }
  void Report(Event::Severity severity, std::string text);
  // Stops the node, unless `status` is OK.
  void StopOnError(absl::Status status);

  // Startup.
  void OnRecovery(log::RecoveryOutput output);
  absl::StatusOr<Startup> PlanStartup(const std::optional<AppliedRow>& row);
  absl::Status StartRaft();

  // Inputs.
  void HandleWhileRecovering(const Input& input);
  void Handle(const Input& input);
  void OnMirrorIdentified(const MirrorIdentified& found);
  void OnClientCommand(const ClientCommand& call);
  // Returns false if the client must retry. An error is a failed read.
  absl::StatusOr<bool> Admit(const StepContext& step, const ClientCommand& call);
  std::optional<ns::Reply> RefuseIfTooNew(const ns::Operation& operation) const;
  void OnChangeMasters(const ChangeMasters& change);
  absl::Status CheckChange(const raft::ChangeRequest& request) const;
  void OnPeerPayload(const PeerPayload& payload);
  void OnRaftMessage(raft::Message message);
  void OnStateFlushed(const StateFlushed& flushed);

  // Raft and its log.
  void StepRaft(raft::Input input);
  void OnRaftOutput(raft::Output output);
  void FollowMembership();
  std::pair<NodeId, std::string> FindMisconfigured() const;
  // REQUIRES: there is a state.
  bool IsSuperseded() const { return state()->authority().superseded || mirror_.lost(); }
  // See NodeStatus::unused. REQUIRES: there is a state.
  bool IsUnused(const raft::Status& raft) const;
  void KeepSettings();
  // Ends a new master that could not lead, before it gets its vote.
  void CheckBeforePromotion();
  void OnStorage(RaftStorage::Completions done);
  void SendRaft(const std::vector<raft::Message>& messages);

  // The end of a step.
  void FinishStep();
  void ProposeWaiting();
  void ApplyCommitted();
  void ServeLeaderReads();
  void GuardAgainstRollback();
  void ServeFollowerReads();
  void ReportRole();
  void HoldReplies();
  Micros MirrorSettingDue() const;
  Micros NextDeadline() const;

  // Snapshots, and the loss of the state.
  SnapshotManager::LocalState local_state() const;
  void StepSnapshots();
  void OnStagedInstalled(const StagedInstalled& installed);
  // Unless `status` is OK, continues without a state if others can replace it, or else stops.
  void CheckState(absl::Status status);
  // Gives up the state, and waits for a snapshot.
  void LoseState(const absl::Status& reason);
  bool OthersCanReplace(const absl::Status& status) const;
  // Adds advice to the error of a master that nobody can send a state.
  absl::Status WithoutReplacement(absl::Status status) const;
  void RequestState();
  // Returns whether another master serves, or could serve in the place of this leader.
  bool HasSuccessor() const;

  Config config_;
  const uint64_t seed_;
  Phase phase_ = Phase::kRecovering;
  Micros now_;
  Output out_;
  JobTokens job_tokens_;
  std::optional<Micros> draining_since_;
  Micros diverged_stop_ = kNever;  // when this master stops, after the leader has contradicted it
  Micros removed_stop_ = kNever;   // the same after its removal
  std::optional<uint64_t> revision_;  // of the configuration that the parts know

  std::optional<AppliedRow> opened_;  // how far the state went at the start
  std::unique_ptr<log::Recovery> recovery_;
  bool disk_low_at_start_ = false;  // reported before `raft_` existed
  // These three exist once the log is recovered.
  std::optional<RaftStorage> storage_;
  std::optional<RoleReporter> role_;
  std::unique_ptr<raft::Raft> raft_;
  Micros raft_deadline_ = kNever;
  // Raft takes one input at a time, so inputs that its own output causes wait here.
  std::deque<raft::Input> raft_inputs_;
  bool stepping_raft_ = false;
  raft::ChangeOutcome change_outcome_ = {};  // of the last ChangeRequest

  Peers peers_;
  Applier applier_;
  StateFlusher flusher_;
  Calls calls_;
  SubtreeChecker subtrees_;
  RollbackGuard rollback_guard_{&calls_};
  ReadQueue reads_;
  MirrorCoordinator mirror_;
  MirrorWait mirror_wait_;
  LeaderTasks leader_tasks_;
  SettingsKeeper settings_{config_, &peers_, &calls_};
  SnapshotManager snapshots_;
  std::optional<StateRequest> state_request_;  // until a snapshot has replaced a lost state
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_RAFT_NODE_H_
