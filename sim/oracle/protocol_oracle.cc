#include "sim/oracle/protocol_oracle.h"

#include <algorithm>
#include <variant>

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/raft/digest.h"
#include "core/raft/text.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr size_t kRememberedEntries = 512;

}  // namespace

ProtocolOracle::TermRecord& ProtocolOracle::RecordOf(raft::Term term) {
  if (term.value >= terms_.size()) terms_.resize(term.value + 1);
  return terms_[term.value];
}

bool ProtocolOracle::IsVote(const raft::Message& message) {
  const auto* const vote = std::get_if<raft::VoteReply>(&message.body);
  return vote != nullptr && vote->granted && !vote->pre_vote;
}

void ProtocolOracle::CheckVoteIsDurable(NodeId voter, raft::Term term, NodeId candidate,
                                        const raft::HardState& durable) {
  if (durable.term > term || (durable.term == term && durable.voted_for == candidate)) return;
  Blame("vote", voter, "votes for n", candidate.value, " in term ", term.value,
        ", but its disk does not say so");
}

void ProtocolOracle::SeeMessage(const raft::Message& message) {
  const NodeId from = message.from.node;
  if (IsVote(message)) {
    RecordOf(message.term).voters[message.to.value - 1] |= 1 << (from.value - 1);
  } else if (const auto* reply = std::get_if<raft::AppendReply>(&message.body)) {
    if (reply->round > RecordOf(message.term).round) {
      Blame("heartbeat", from, "answers round ", reply->round, " of term ", message.term.value,
            ", which has not begun");
    }
    if (!reply->accepted) return;
    raft::LogIndex& acknowledged = RecordOf(message.term).acknowledged[from.value - 1];
    acknowledged = std::max(acknowledged, reply->match);
  } else if (const auto* append = std::get_if<raft::AppendRequest>(&message.body)) {
    // A leader without followers has begun rounds that nobody saw.
    RecordOf(message.term).round = std::max(RecordOf(message.term).round, append->round);
  } else if (const auto* heartbeat = std::get_if<raft::Heartbeat>(&message.body)) {
    RecordOf(message.term).round = heartbeat->round;
    // Today's followers do not rely on this promise of raft::Heartbeat. Other versions may.
    if (heartbeat->commit <= RecordOf(message.term).acknowledged[message.to.value - 1]) return;
    Blame("heartbeat", from, "tells n", message.to.value, " to commit index ",
          heartbeat->commit.value, ", which that one has not acknowledged");
  }
}

bool ProtocolOracle::SeeLeader(NodeId leader, raft::Term term,
                               absl::FunctionRef<std::vector<MasterSet>()> voter_sets) {
  TermRecord& record = RecordOf(term);
  if (record.leader == leader) return false;
  if (record.leader != NodeId{}) {
    Blame("election-safety", leader, "and n", record.leader.value, " both lead term ", term.value);
  }
  record.leader = leader;
  newest_led_ = std::max(newest_led_, term);
  const MasterSet votes = record.voters[leader.value - 1] |= SetOf(leader);
  MasterSet any = 0;
  for (const MasterSet voters : voter_sets()) {
    any |= voters;
    if (IsMajority(votes, voters)) continue;
    Blame("vote", leader, "leads term ", term.value, " with ", DescribeShare(votes, voters));
  }
  if ((any & SetOf(leader)) == 0)
    Blame("vote", leader, "leads term ", term.value, ", but is no voter");
  return true;
}

// Entries with equal index and term are equal, and so is everything before them (3.5).
void ProtocolOracle::SeeEntry(NodeId master, const raft::Entry& entry, raft::Term previous) {
  const auto known = std::find_if(written_.rbegin(), written_.rend(), [&](const Written& one) {
    return one.entry.index == entry.index && one.entry.term == entry.term;
  });
  if (known == written_.rend()) {
    if (written_.size() == kRememberedEntries) {
      written_.erase(written_.begin(), written_.begin() + kRememberedEntries / 2);
    }
    return written_.push_back({entry, previous});
  }
  const bool comparable = previous != raft::Term{} && known->previous != raft::Term{};
  if (known->entry != entry || (comparable && known->previous != previous)) {
    Blame("log-matching", master, "has entry ", ToText(entry),
          " like another master, but their logs differ up to there");
  }
}

void ProtocolOracle::BlameLease(NodeId leader, raft::Term term) const {
  Blame("leader-lease", leader, "believes in its lease of term ", term.value, ", but n",
        terms_[newest_led_.value].leader.value, " has won term ", newest_led_.value);
}

uint64_t ProtocolOracle::Digest() const {
  uint64_t hash = terms_.size();
  const auto add = [&](auto... numbers) { ((hash = HashCombine(hash, numbers)), ...); };
  for (const TermRecord& term : terms_) {
    add(term.leader.value, term.round);
    for (size_t i = 0; i < kMostMasters; ++i) add(term.acknowledged[i].value << 8 | term.voters[i]);
  }
  // Their order means nothing.
  for (const auto& [entry, previous] : written_) {
    hash += HashCombine(raft::Digest(entry), previous.value);
  }
  return hash;
}

}  // namespace jfs::sim
