#ifndef CORE_NODE_RAFT_SNAPSHOT_MANAGER_H_
#define CORE_NODE_RAFT_SNAPSHOT_MANAGER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/node/raft/step_context.h"
#include "core/node/snapshot_receiver.h"
#include "core/node/snapshot_sender.h"

namespace jfs::node {

// The snapshot transfers of one master: at most one to each follower, and one from the leader up to
// its installation.
class SnapshotManager {
 public:
  // The state that a snapshot would replace.
  struct LocalState {
    raft::EntryId applied;
    raft::LogIndex needed;  // a snapshot that ends before this index is declined
  };

  // Both must outlive this object.
  SnapshotManager(const Config& config, JobTokens* tokens)
      : config_(config), tokens_(tokens), receiver_(tokens) {}

  // ---- Sending ----

  // Starts a transfer, which replaces an earlier one to the same follower. REQUIRES:
  // step.running().
  void Send(const StepContext& step, NodeId to);
  // These ignore what belongs to no current transfer.
  void Handle(const StepContext& step, const CheckpointTaken& taken);
  void Handle(const StepContext& step, const CheckpointRead& read);
  void Handle(const StepContext& step, NodeId from, const SnapshotResume& resume);
  void Handle(const StepContext& step, NodeId from, const SnapshotAck& ack);
  void Handle(const StepContext& step, NodeId from, const SnapshotDone& done);
  void AbortSending(const std::string& reason);
  // Retries and times out transfers.
  void Tick(Micros now, Output* out);
  Micros next_deadline() const;
  // Removes a transfer that has ended, if there is one, and returns what to tell Raft.
  std::optional<raft::SnapshotSent> TakeEnded(Output* out);

  // ---- Receiving ----

  void OnOffer(const StepContext& step, NodeId from, const SnapshotOffer& offer, LocalState local);
  void Handle(const StepContext& step, NodeId from, const SnapshotChunk& chunk);
  void Handle(const StepContext& step, const StagingPrepared& prepared);
  void Handle(const StepContext& step, const StagedWritten& written);
  bool receiving() const { return receiver_.active(); }
  bool staged() const { return receiver_.complete(); }
  // Starts to install the staged snapshot, or declines it and returns false. REQUIRES: staged().
  bool Install(const StepContext& step, LocalState local);
  // If `token` is the installation in flight, ends it and returns where its snapshot should end.
  // The caller must then report the result, with the last entry of its state, to the sender.
  std::optional<raft::EntryId> FinishInstall(JobToken token);
  void ReportInstall(const absl::Status& result, raft::EntryId applied, Output* out);

  uint64_t sent() const { return sent_; }
  uint64_t installed() const { return installed_; }

 private:
  SnapshotSender* FindSender(uint64_t transfer, NodeId to);

  const Config& config_;
  JobTokens* const tokens_;
  uint64_t last_transfer_ = 0;
  std::vector<std::unique_ptr<SnapshotSender>> senders_;
  SnapshotReceiver receiver_;
  std::optional<JobToken> install_job_;
  uint64_t sent_ = 0, installed_ = 0;
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_SNAPSHOT_MANAGER_H_
