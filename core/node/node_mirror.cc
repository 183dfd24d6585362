#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/node/node_impl.h"
#include "core/node/snapshot_wire.h"

namespace jfs::node {

// The replicated state decides. The configuration decides only while nothing is replicated.
bool Node::Impl::InRecovery() const {
  if (namespace_->recovery().state != ns::RecoveryState::kNone) return true;
  return config_.mirror.recovery && namespace_->position().sequence() == 0;
}

// An old state may know a mirror that the cluster has given up since. So the check waits until
// everything that was in the log at the start is applied.
absl::Status Node::Impl::CheckMirror() const {
  if (applied_.index < log_end_at_start_) return absl::OkStatus();
  return CheckMirrorConfig(*namespace_, config_.mirror);
}

bool Node::Impl::MirrorOpen() const {
  return namespace_->recovery().state != ns::RecoveryState::kNone ||
         namespace_->mirror().record.state == ns::MirrorState::kUndecided;
}

// Steps the mirror. Returns whether namespaces may be created and changed.
bool Node::Impl::StepMirror(const raft::RoleSummary& raft) {
  const MirrorCoordinator::Turn turn{.now = now_,
                                     .term = raft.term,
                                     .cluster = raft_->membership().cluster,
                                     .state = namespace_.get(),
                                     .store = store_,
                                     .too_old_for_backfill = FindTooOld(ns::kBackfillFeatureLevel)};
  absl::StatusOr<bool> decided = mirror_.Step(turn, &calls_, &out_);
  if (!decided.ok()) {
    OnStateFailure(absl::Status(
        decided.status().code(),
        absl::StrCat("cannot read the state for the mirror: ", decided.status().message())));
    return false;
  }
  return *decided;
}

void Node::Impl::HoldAnswers() {
  if (!config_.mirror.wait) return;
  MirrorWait::Progress progress;
  if (phase_ == Phase::kRunning) {
    progress = {.leads = was_leader_,
                .last = namespace_->position().sequence(),
                .mirrored = mirror_.recoverable(*namespace_),
                .problem = mirror_.WhyBehind(*namespace_),
                .is_log = config_.mirror.whole()};
  }
  mirror_wait_.EndTurn(now_, progress, &out_);
}

Micros Node::Impl::TellDue() const {
  const NodeId leader = raft_->role_summary().leader;
  if (leader == NodeId{} || leader == config_.raft.self || !MirrorOpen()) return kNever;
  return leader == told_ ? last_told_ + kSecond : now_;
}

void Node::Impl::TellMirrorSetting() {
  if (phase_ != Phase::kRunning || now_ < TellDue()) return;
  told_ = raft_->role_summary().leader;
  last_told_ = now_;
  out_.send.push_back(
      SendPayload{told_, Lane::kControl, SharedBytes(EncodePeerPayload(config_.mirror.setting()))});
}

MirrorStatus Node::Impl::mirror_status() const {
  if (namespace_ == nullptr) return {};
  MirrorStatus status = mirror_.status(*namespace_);
  status.answers_waiting = mirror_wait_.waiting();
  return status;
}

}  // namespace jfs::node
