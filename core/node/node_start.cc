#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "core/node/node_impl.h"
#include "core/node/startup.h"
#include "core/raft/codec.h"

namespace jfs::node {

Output Node::Impl::Start(Micros now) {
  CHECK(recovery_ == nullptr && phase_ == Phase::kRecovering) << "started twice";
  CHECK_GE(now, now_);
  now_ = now;
  recovery_ = std::make_unique<log::Recovery>(config_.log);
  OnRecovery(recovery_->Start());
  Output out = std::exchange(out_, Output());
  out.next_deadline = NextDeadline();
  return out;
}

void Node::Impl::OnRecovery(log::RecoveryOutput output) {
  for (log::DiskRequest& request : output.requests) out_.disk.push_back(std::move(request));
  if (!output.finished) return;
  if (!output.status.ok()) {
    Fail(std::move(output.status));
    return;
  }
  BeginRunning();
}

// Reads how far the state goes. `row` is empty if there is no state yet.
absl::Status Node::Impl::ReadState(std::optional<AppliedRow>* row) {
  JFS_ASSIGN_OR_RETURN(*row, ReadAppliedRow(*store_));
  if (namespace_ != nullptr && config_.bugs.Has(PlantedBug::kR34MemoryOutlivesSnapshot)) {
    return absl::OkStatus();
  }
  // Open the tree now: if it cannot be read, the start is the same as without a state.
  JFS_ASSIGN_OR_RETURN(namespace_, ns::Namespace::Open(*store_, config_.bugs));
  return absl::OkStatus();
}

void Node::Impl::BeginRunning() {
  std::optional<AppliedRow> state;
  if (absl::Status status = ReadState(&state); !status.ok()) {
    if (!OthersCanReplace(status)) {
      FailWithoutState(std::move(status));
      return;
    }
    state_damage_ = std::string(status.message());
    state.reset();
  }
  const log::RecoveredLog& recovered = recovery_->recovered();
  if (absl::Status status = CheckPrepared(recovered, state); !status.ok()) {
    Fail(std::move(status));
    return;
  }
  absl::StatusOr<Startup> startup = config_.mirror.whole() && state.has_value()
                                        ? GoOnAfter(*state)
                                        : DecideStartup(recovered, state);
  if (!startup.ok()) {
    Fail(startup.status());
    return;
  }
  raft::Recovered& begin = startup->recovered;
  if (absl::Status status = CheckMembers(begin.hard_state.membership, config_.raft.initial_members);
      !status.ok()) {
    Fail(std::move(status));
    return;
  }
  if (absl::Status status = CheckPreparedLog(begin); !status.ok()) {
    Fail(std::move(status));
    return;
  }
  // One master alone has promised nothing to others.
  begin.copied = config_.disk_is_copy && config_.raft.initial_members.size() > 1 &&
                 !config_.bugs.Has(PlantedBug::kR25OldCopyCounts);
  if (begin.copied && begin.hard_state.membership.formed()) {
    Say(Event::Severity::kWarning,
        "namespace.meta-dir was copied here, so it may be older than what this master has promised "
        "to the others. They must admit it again. If most masters have copies, nobody can: "
        "docs/operating/restore.md says what to do");
  }
  if (begin.state_lost && state_damage_.empty()) state_damage_ = startup->note;
  begin.state_lost = !state_damage_.empty();
  if (begin.state_lost && config_.raft.initial_members.size() == 1) {
    FailWithoutState(absl::DataLossError(state_damage_));
    return;
  }
  incarnation_ = recovered.identity.incarnation;
  damage_ = recovered.damage;
  const bool repaired =
      recovered.damaged && !begin.damaged && !begin.hard_state.recovering && !begin.state_lost;
  log_damaged_ = recovered.damaged && !repaired;
  if (!startup->note.empty()) Say(Event::Severity::kWarning, startup->note);
  if (recovered.torn_tail) {
    Say(Event::Severity::kInfo, "cut a torn batch off the end of the log");
  }
  log_ = recovery_->TakeLog();
  recovery_.reset();

  if (state.has_value() && !begin.state_lost) applied_row_ = *state;
  durable_cluster_ = applied_row_.membership.cluster;
  if (absl::Status status = LeaveEarlierCluster(begin.hard_state.membership); !status.ok()) {
    Fail(std::move(status));
    return;
  }
  applied_ = applied_row_.at;
  commit_end_ = begin.applied + 1;
  state_durable_ = applied_;
  last_hard_state_ = raft::EncodeHardState(begin.hard_state);
  say_missing_at_ = now_ + kMissingInterval;
  phase_ = Phase::kRunning;
  log_end_at_start_ = begin.base.index + begin.entries.size();
  if (begin.state_lost) {
    phase_ = Phase::kStateLost;
    give_up_at_ = now_ + kStatePatience;
    namespace_.reset();
    Say(Event::Severity::kError,
        absl::StrCat("this master goes on without a state, and asks the leader for one: ",
                     state_damage_));
  } else if (absl::Status status = CheckNamespace(); !status.ok()) {
    Fail(std::move(status));
    return;
  }

  Say(Event::Severity::kInfo,
      absl::StrCat("recovered: log ", begin.base.index.value, "..", log_end_at_start_.value,
                   ", state at ", applied_.index.value, ", term ", begin.hard_state.term.value));
  const std::optional<raft::EntryId> reset = startup->reset_log_to;
  if (config_.bugs.Has(PlantedBug::kR35DamagedLogVotes)) begin.damaged = false;
  config_.raft.incarnation = incarnation_;
  raft_ = std::make_unique<raft::Raft>(config_.raft, std::move(begin), now_,
                                       Mix64(seed_ ^ incarnation_.value));
  const bool stays =
      !config_.mirror.whole() && config_.bugs.Has(PlantedBug::kR36LogStaysBehindState);
  if (reset.has_value() && !stays) {
    log::Batch batch;
    batch.token = ++last_log_token_;
    batch.hard_state = last_hard_state_;
    batch.reset_to = log::EntryId{reset->index.value, reset->term.value};
    batch.damage_repaired = repaired;
    pending_persists_.push_back(PendingPersist{batch.token, std::nullopt});
    OnLog(log_->Append(std::move(batch)));
  }
  log_bytes_at_flush_ = log_->bytes_kept();
  if (disk_low_at_start_) StepRaft(raft::DiskSpace{true});
  StepRaft(raft::Tick{});
}

// If the state names the members of an earlier cluster, a snapshot of it must not carry them to the
// masters of this one.
absl::Status Node::Impl::LeaveEarlierCluster(const raft::Membership& membership) {
  const ClusterId earlier = applied_row_.membership.cluster;
  if (earlier == ClusterId{} || earlier == membership.cluster) return absl::OkStatus();
  if (config_.bugs.Has(PlantedBug::kR37OldMembersInState)) return absl::OkStatus();
  applied_row_.membership = membership;
  kv::WriteBatch batch;
  batch.Put(kAppliedKey, EncodeAppliedRow(applied_row_));
  return store_->Write(batch);
}

absl::Status Node::Impl::CheckNamespace() {
  JFS_RETURN_IF_ERROR(CheckMirror());
  CheckNames();
  if (config_.mirror.upload && namespace_->mirror().record.state == ns::MirrorState::kOff) {
    Say(Event::Severity::kWarning,
        "...async.ots.enabled has no effect yet: this cluster keeps no mirror. That was decided "
        "when the cluster was set up, or with jindo jfs -metaDisable. To build a mirror now, run "
        "'jindo jfs -metaBackfill'");
  }
  return absl::OkStatus();
}

void Node::Impl::CheckNames() {
  // As for the mirror, an old state may not know the newest name.
  if (applied_.index < log_end_at_start_ || names_old_) return;
  const std::string advice = FormerNameIn(*namespace_, config_.namespaces);
  names_old_ = !advice.empty();
  if (names_old_) Say(Event::Severity::kWarning, advice);
}

}  // namespace jfs::node
