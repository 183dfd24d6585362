#include "sim/cluster/wire_tap.h"

#include <utility>
#include <variant>

#include "core/node/snapshot_wire.h"
#include "core/raft/codec.h"
#include "sim/oracle/durability.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// One acknowledgement in so many is compared with the disk, which means reading the whole log.
constexpr uint64_t kCheckedAcknowledgement = 128;

}  // namespace

std::optional<log::RecoveredLog> WireTap::ReadTrustedLog(const Process& process) {
  if (process.disk().untrustworthy()) return std::nullopt;
  auto log = RecoverFiles(process.disk().DurableFiles(), process.config().log);
  if (!log.ok() || log->corrupt) return std::nullopt;
  return *std::move(log);
}

void WireTap::CheckVote(const Process& voter, raft::Term term, NodeId candidate) {
  const std::optional<log::RecoveredLog> log = ReadTrustedLog(voter);
  if (!log.has_value()) return;
  const raft::HardState durable =
      raft::DecodeHardState(log->hard_state).value_or(raft::HardState());
  // A master can learn of its removal while a vote waits for the disk.
  if (durable.recovering && !durable.membership.WasRemoved(voter.id())) {
    Blame("vote", voter.id(), "votes although its disk has lost promises");
  }
  ProtocolOracle::CheckVoteIsDurable(voter.id(), term, candidate, durable);
}

void WireTap::CheckAcknowledged(const Process& follower, raft::Term term, raft::LogIndex match) {
  const raft::Entry* const entry = follower.master().entry(match);
  // In a later term, the entry may have been replaced while the reply waited for the disk.
  if (entry == nullptr || follower.status().raft.term != term) return;
  const raft::EntryId id = {match, entry->term};
  const std::optional<log::RecoveredLog> log = ReadTrustedLog(follower);
  if (!log.has_value() || Holds(*log, follower.state().DurablePosition(), id)) return;
  Blame("quorum-durability", follower.id(), "acknowledges index ", match.value,
        ", which is not on its disk");
}

void WireTap::SeeSent(const Process& sender, const SharedBytes& payload) {
  absl::StatusOr<node::PeerBody> body = node::DecodePeerPayload(payload);
  if (!body.ok()) Blame("send", sender.id(), "sends a payload that cannot be decoded");
  auto* const message = std::get_if<raft::Message>(&*body);
  if (message == nullptr) return;
  if (ProtocolOracle::IsVote(*message)) CheckVote(sender, message->term, message->to);
  if (const auto* const append = std::get_if<raft::AppendRequest>(&message->body)) {
    raft::Term previous = append->previous_term;
    for (const raft::Entry& entry : append->entries) {
      oracle_.SeeEntry(sender.id(), entry, std::exchange(previous, entry.term));
    }
  }
  auto* const reply = std::get_if<raft::AppendReply>(&message->body);
  if (reply != nullptr && reply->accepted && ++acknowledgements_ % kCheckedAcknowledgement == 0) {
    CheckAcknowledged(sender, message->term, reply->match);
  }
  oracle_.SeeMessage(*message);
}

void WireTap::AfterStep(const Process& process) {
  const auto leads = [](const Process& one) {
    return one.running() && one.status().phase != node::Phase::kStopped &&
           one.status().raft.role == raft::Role::kLeader;
  };
  if (!leads(process)) return;
  const raft::Term term = process.status().raft.term;
  const auto voter_sets = [&] {
    const raft::Status& status = process.status().raft;
    return VoterSetsOf(status.membership, status.commit, term,
                       [&](raft::LogIndex index) { return process.master().entry(index); });
  };
  if (oracle_.SeeLeader(process.id(), term, voter_sets)) {
    CheckVote(process, term, process.id());
  }
  for (const auto& other : *processes_) {
    if (!leads(*other) || !oracle_.IsSuperseded(other->status().raft.term)) continue;
    if (other->master().LeaseValid(other->LocalNow())) {
      oracle_.BlameLease(other->id(), other->status().raft.term);
    }
  }
}

}  // namespace jfs::sim
