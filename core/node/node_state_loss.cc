#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

#include "core/node/node_impl.h"
#include "core/node/snapshot_wire.h"

// What a master does when the state on its disk cannot be used, although its log is good. Its votes
// and acknowledgements are in the log, so they go on counting. The tree comes from the leader, as a
// snapshot.
namespace jfs::node {
namespace {

// The pauses between two requests grow. raft::FollowerLostState sets a limit for them.
constexpr Duration kShortestPause = 2 * kSecond;
constexpr Duration kLongestPause = 20 * kSecond;

// Says why a master without a state refuses a call.
ClientReply::Outcome WhyRefused(const raft::RoleSummary& raft) {
  return raft.role == raft::Role::kLeader ? ClientReply::Outcome::kNotReady
                                          : ClientReply::Outcome::kNotLeader;
}

}  // namespace

bool Node::Impl::OthersCanReplace(const absl::Status& status) const {
  return absl::IsDataLoss(status) && config_.raft.initial_members.size() > 1 &&
         !config_.bugs.Has(PlantedBug::kN29DamageEndsMaster);
}

void Node::Impl::FailWithoutState(absl::Status status) {
  if (!absl::IsDataLoss(status) || config_.mirror.whole()) {
    Fail(std::move(status));
    return;
  }
  Fail(absl::DataLossError(
      absl::StrCat(status.message(),
                   ". This master is alone, so no other one can replace its state: restore a "
                   "backup, or recover from the mirror (docs/operating/restore.md)")));
}

void Node::Impl::OnStateFailure(absl::Status status) {
  // An installation replaces the failed state anyway.
  if (phase_ != Phase::kRunning) return;
  if (!OthersCanReplace(status)) {
    FailWithoutState(std::move(status));
    return;
  }
  state_damage_ = std::string(status.message());
  Say(Event::Severity::kError,
      absl::StrCat("the state of this master is damaged: it goes on without a state, and asks the "
                   "leader for one: ",
                   state_damage_));
  phase_ = Phase::kStateLost;
  give_up_at_ = now_ + kStatePatience;
  ask_pause_ = 0;
  namespace_.reset();
  flush_job_.reset();
  for (auto& sender : senders_) sender->Abandon("the state of this master is damaged");
  const raft::RoleSummary raft = raft_->role_summary();
  calls_.RefuseWaiting(WhyRefused(raft), raft.leader, &out_);
  for (const auto& [index, read] : ready_reads_) RefuseRead(read);
  ready_reads_.clear();
  StepRaft(raft::StateLost{});
}

void Node::Impl::RefuseRead(const WaitingRead& read) {
  const raft::RoleSummary raft = raft_->role_summary();
  out_.replies.push_back(
      ClientReply{.call = read.call, .outcome = WhyRefused(raft), .leader = raft.leader});
}

Micros Node::Impl::AskDue() const {
  const NodeId leader = raft_->role_summary().leader;
  if (leader == NodeId{} || leader == config_.raft.self) return kNever;
  return leader == asked_ ? last_asked_ + ask_pause_ : now_;
}

void Node::Impl::AskForState() {
  // The snapshot will have the effects of these writes, not their answers.
  calls_.OnInstalled({.index = commit_end_}, &out_);
  // Without a leader, the others may just be down.
  const bool nobody = raft_->role_summary().leader == NodeId{};
  if (nobody || receiver_.active()) give_up_at_ = now_ + kStatePatience;
  if (now_ >= give_up_at_) {
    Fail(absl::UnavailableError(
        absl::StrCat("no master has sent a state for ", kStatePatience / kSecond,
                     " s. The next start tries the old one again: ", state_damage_)));
    return;
  }
  if (now_ < AskDue()) return;
  const NodeId leader = raft_->role_summary().leader;
  const Duration longer = std::clamp(2 * ask_pause_, kShortestPause, kLongestPause);
  ask_pause_ = leader == asked_ ? longer : kShortestPause;
  asked_ = leader;
  last_asked_ = now_;
  out_.send.push_back(
      SendPayload{leader, Lane::kControl, SharedBytes(EncodePeerPayload(StateWanted{}))});
}

void Node::Impl::OnStateWanted(NodeId from) {
  if (raft_->role_summary().role != raft::Role::kLeader) return;
  if (phase_ == Phase::kRunning) {
    out_.send.push_back(
        SendPayload{from, Lane::kControl, SharedBytes(EncodePeerPayload(StatePromised{}))});
  }
  StepRaft(raft::FollowerLostState{from});
}

void Node::Impl::OnStatePromised() {
  if (phase_ == Phase::kStateLost) give_up_at_ = now_ + kStatePatience;
}

bool Node::Impl::HasSuccessor() const {
  const raft::Status status = raft_->status();
  if (status.role != raft::Role::kLeader) return status.leader != NodeId{};
  return std::any_of(
      status.followers.begin(), status.followers.end(), [&](const raft::FollowerStatus& one) {
        const bool alive = now_ < one.last_heard + 3 * config_.raft.heartbeat_interval;
        // Without a snapshot, it gets what it lacks from the log.
        const bool whole = !one.state_lost && !one.snapshotting;
        return one.counts && alive && whole && one.match + 1 >= status.first_index;
      });
}

}  // namespace jfs::node
