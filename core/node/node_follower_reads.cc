#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"

#include "core/node/node_impl.h"
#include "core/node/snapshot_wire.h"

// How a master that does not lead answers reads. It has applied only committed entries, so its
// state is one that the leader had, too. The client says how new that state must be.
namespace jfs::node {

bool Node::Impl::Observes() const {
  if (config_.raft.initial_members.size() == 1) return false;
  // Only the leader knows in time how far the mirror is.
  if (config_.mirror.wait && !config_.bugs.Has(PlantedBug::kF03FollowerIgnoresMirror)) return false;
  return namespace_ == nullptr || !InRecovery();
}

const char* Node::Impl::FindWhyNotReadable() const {
  if (phase_ != Phase::kRunning) return "This master has no state at present.";
  if (!Observes()) return "Only the leader answers reads in this mode.";
  if (raft_->role_summary().role == raft::Role::kLeader) return "This master has begun to lead.";
  // An election usually ends in this time, so reads go on while the leader changes.
  const bool young = state_age_.IsYoungerThan(2 * config_.raft.election_timeout, now_);
  if (!young || !namespace_->has_namespaces()) return "This master is cut off, or far behind.";
  return nullptr;
}

void Node::Impl::TakeClientRead(const ClientRead& read) {
  if (read.seen == ns::Position{} || !FollowerMayAnswer(read.request.query) ||
      raft_->role_summary().role == raft::Role::kLeader) {
    new_reads_.push_back(WaitingRead{.call = read.call, .request = read.request});
  } else if (phase_ != Phase::kRunning || read.request.ns == 0) {
    SendOn(read.call, "This master has no state at present.");
  } else if (read.seen.lineage() > namespace_->position().lineage()) {
    // This may be a master of a cluster that was replaced. Then it would wait in vain.
    SendOn(read.call, "The client has seen a later generation of the cluster.");
  } else if (!follower_reads_.Add(now_, read)) {
    SendOn(read.call, "Too many reads wait at this master.");
  }
}

void Node::Impl::SendOn(CallHandle call, const char* why) {
  ++follower_refusals_;
  ClientReply refusal{.call = call,
                      .outcome = ClientReply::Outcome::kNotLeader,
                      .leader = raft_->role_summary().leader};
  refusal.reply.arguments = {why};
  out_.replies.push_back(std::move(refusal));
}

void Node::Impl::TakeRaftMessage(raft::Message message) {
  std::optional<raft::LogIndex> commit;
  if (const auto* append = std::get_if<raft::AppendRequest>(&message.body)) commit = append->commit;
  if (const auto* beat = std::get_if<raft::Heartbeat>(&message.body)) commit = beat->commit;
  const NodeId from = message.from.node;
  const raft::Term term = message.term;
  StepRaft(raft::Received{std::move(message)});
  if (!commit.has_value()) return;
  const raft::RoleSummary raft = raft_->role_summary();
  if (raft.leader == from && raft.term == term) state_age_.HearCommit(now_, *commit);
}

void Node::Impl::ServeFollowerReads() {
  state_age_.NoteApplied(applied_.index);
  uint64_t rows = 0;
  const char* why_not = follower_reads_.empty() ? nullptr : FindWhyNotReadable();
  while (!follower_reads_.empty() && why_not == nullptr && rows < config_.read_rows_per_step) {
    const std::optional<ClientRead> read = follower_reads_.TakeReady(namespace_->position());
    if (!read.has_value()) break;
    ClientReply reply{.call = read->call, .at = applied_, .by_follower = true};
    if (absl::Status status = namespace_->Read(*store_, read->request, &reply.reply);
        !status.ok()) {
      why_not = "This master cannot read its state.";
      SendOn(read->call, why_not);
      OnStateFailure(
          absl::Status(status.code(), absl::StrCat("cannot read the state: ", status.message())));
      break;
    }
    ++follower_answers_;
    NoteAccess(read->request, reply.reply);
    rows += RowsOf(reply.reply);
    out_.replies.push_back(std::move(reply));
  }
  if (why_not != nullptr) {
    for (const CallHandle call : follower_reads_.TakeAll()) SendOn(call, why_not);
  }
  if (follower_reads_.empty()) return;
  for (const CallHandle call : follower_reads_.TakeLate(now_)) {
    SendOn(call, "This master does not have yet what the client has seen.");
  }
  // With committed entries left to apply, the next turn may bring all that is needed.
  if (applied_.index + 1 < commit_end_) return;
  if (follower_reads_.DecideToAsk(now_, namespace_->position())) {
    TellLeader(Lane::kControl, CommitWanted{});
  }
}

void Node::Impl::TellPeer(NodeId to, Lane lane, const PeerBody& body) {
  const auto peer = peer_levels_.find(to);
  // Release 0.2.0 would write a warning for each of these payloads.
  if (peer == peer_levels_.end() || peer->second.known <= ns::kRecoveryFeatureLevel) return;
  out_.send.push_back(SendPayload{to, lane, SharedBytes(EncodePeerPayload(body))});
}

void Node::Impl::TellLeader(Lane lane, const PeerBody& body) {
  TellPeer(raft_->role_summary().leader, lane, body);
}

void Node::Impl::TellCommit(const raft::Message& before) {
  const auto* beat = std::get_if<raft::Heartbeat>(&before.body);
  if (beat == nullptr || beat->commit >= applied_.index) return;
  TellPeer(before.to, Lane::kControl, CommitReached{applied_.index});
}

// A read without the lease makes Raft send heartbeats. It has one such round under way at a time,
// however often the followers ask.
void Node::Impl::OnCommitWanted(NodeId from) {
  ++last_read_id_;
  asked_reads_.try_emplace(last_read_id_);
  StepRaft(raft::ReadRequested{last_read_id_, raft::ReadRequested::Kind::kConfirm, from});
}

}  // namespace jfs::node
