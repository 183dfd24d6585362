#include "sim/raft_tier/oracle.h"

#include <algorithm>
#include <bit>
#include <string>

#include "absl/strings/numbers.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/raft/digest.h"
#include "core/raft/text.h"
#include "sim/oracle/violation.h"

namespace jfs::sim::raft_tier {
namespace {

using Fate = raft::ProposalOutcome::Fate;

// A command is the number of its proposal, and a space for each command before it there.
std::optional<uint64_t> ProposalOf(const raft::Entry& entry) {
  if (entry.kind != raft::EntryKind::kCommand) return std::nullopt;
  uint64_t proposal = 0;
  CHECK(absl::SimpleAtoi(ToAbsl(entry.payload.view()), &proposal));
  return proposal;
}

template <typename... Words>
[[noreturn]] void Blame(const char* oracle, const Peer& peer, const Words&... words) {
  Violate(oracle, Concat("n", peer.id.value, " ", words...));
}

}  // namespace

raft::Proposed Oracle::MakeProposal(uint64_t commands) {
  const raft::ProposalId id(fates_.size());
  fates_.emplace_back();
  raft::Proposed proposed = {id};
  for (size_t i = 0; i < commands; ++i)
    proposed.commands.emplace_back(Concat(id.value, std::string(i, ' ')));
  return proposed;
}

raft::ReadRequested Oracle::MakeRead(raft::ReadRequested::Kind kind) {
  read_floors_.push_back(committed());
  return {.id = raft::ReadId(read_floors_.size() - 1), .kind = kind};
}

raft::EntryId Oracle::CommittedAt(raft::LogIndex index) const {
  if (index.value == 0) return {};
  return {index, committed_[index.value - 1].entry.term};
}

Oracle::TermRecord& Oracle::RecordOf(raft::Term term) {
  if (term.value >= terms_.size()) terms_.resize(term.value + 1);
  return terms_[term.value];
}

void Oracle::SeeStep(const Peers& peers, const Peer& peer, const raft::Output& output) {
  if (peer.leads()) SeeLeader(peers, peer);
  if (output.persist) {
    for (const raft::Entry& entry : output.persist->entries) SeeEntry(peer, entry);
  }
  for (raft::LogIndex index = output.committed.first; index < output.committed.end; ++index) {
    SeeCommit(peers, peer, index);
  }
  for (const raft::ProposalOutcome& outcome : output.proposals) SeeFate(outcome);
  for (const raft::ReadOutcome& read : output.reads) {
    reads_served_ += read.ready;
    const raft::LogIndex floor = read_floors_[read.id.value];
    if (!read.ready || read.index >= floor) continue;
    Blame("real-time-order", peer, "serves a read at index ", read.index.value, ", but ",
          floor.value, " was committed before the read came");
  }
}

void Oracle::SeeLeader(const Peers& peers, const Peer& leader) {
  const raft::Term term = leader.memory->role.term;
  TermRecord& record = RecordOf(term);
  if (record.leader == leader.id) return;
  if (record.leader != NodeId{}) {
    Blame("election-safety", leader, "and n", record.leader.value, " both lead term ", term.value);
  }
  record.leader = leader.id;
  newest_led_ = std::max(newest_led_, term);
  SeeVote(leader, term, leader.id);
  const size_t votes = std::popcount(record.voters[leader.id.value - 1]);
  if (votes <= peers.size() / 2) {
    Blame("vote", leader, "leads term ", term.value, " with ", votes, " of ", peers.size(),
          " votes");
  }
  // A candidate asks for votes only when its log is durable. Late votes can elect it after a later
  // leader has committed more.
  for (const auto& [entry, in] : committed_) {
    if (in >= term || leader.disk.Holds({entry.index, entry.term})) continue;
    Blame("leader-completeness", leader, "leads term ", term.value, " without entry ",
          ToText(entry), ", which was committed in term ", in.value);
  }
}

// Entries with equal index and term are equal, and so is everything before them (3.5).
void Oracle::SeeEntry(const Peer& peer, const raft::Entry& entry) {
  const raft::Entry* const before = peer.memory->raft.entry(entry.index - 1);
  const raft::Term previous = before == nullptr ? raft::Term{} : before->term;
  const auto known = std::find_if(written_.rbegin(), written_.rend(), [&](const Written& one) {
    return one.entry.index == entry.index && one.entry.term == entry.term;
  });
  if (known == written_.rend()) return written_.push_back({entry, previous});
  const bool comparable = previous != raft::Term{} && known->previous != raft::Term{};
  if (known->entry != entry || (comparable && known->previous != previous)) {
    Blame("log-matching", peer, "has entry ", ToText(entry),
          " like another master, but their logs differ up to there");
  }
}

void Oracle::SeeCommit(const Peers& peers, const Peer& peer, raft::LogIndex index) {
  const raft::Entry* const entry = peer.memory->raft.entry(index);
  if (entry == nullptr || index > committed() + 1) {
    Blame("committed-entry", peer, "commits index ", index.value, " without all entries up to it");
  }
  if (index <= committed()) {
    const raft::Entry& first = committed_[index.value - 1].entry;
    if (first == *entry) return;
    Blame("committed-entry", peer, "commits ", ToText(*entry), ", but ", ToText(first),
          " was committed before");
  }
  committed_.push_back({*entry, peer.memory->role.term});
  CheckNotDropped(*entry);
  // A destroyed disk may have acknowledged the entry before.
  const size_t holders = std::count_if(peers.begin(), peers.end(), [&](const auto& one) {
    return one->destroyed || one->disk.Holds({index, entry->term});
  });
  if (holders <= peers.size() / 2) {
    Blame("quorum-durability", peer, "commits ", ToText(*entry), ", which is on ", holders, " of ",
          peers.size(), " disks");
  }
}

void Oracle::CheckNotDropped(const raft::Entry& committed) const {
  const std::optional<uint64_t> proposal = ProposalOf(committed);
  if (!proposal || fates_[*proposal] != Fate::kDropped) return;
  Violate("definite-failure",
          Concat("proposal ", *proposal, " was dropped, but is committed as ", ToText(committed)));
}

void Oracle::SeeFate(const raft::ProposalOutcome& outcome) {
  const uint64_t proposal = outcome.id.value;
  if (fates_[proposal]) Violate("answered-once", Concat("proposal ", proposal, " ends twice"));
  fates_[proposal] = outcome.fate;
  const bool decided = outcome.first.value > 0 && outcome.first <= committed();
  const raft::Entry* const entry = decided ? &committed_[outcome.first.value - 1].entry : nullptr;
  if (decided) CheckNotDropped(*entry);
  if (outcome.fate != Fate::kCommitted) return;
  if (!decided || entry->payload.view() != Concat(proposal)) {
    Violate("acknowledged-write", Concat("proposal ", proposal, " is not committed at index ",
                                         outcome.first.value, ", as its leader says"));
  }
  acknowledged_ = std::max(acknowledged_, outcome.first);
}

void Oracle::SeeVote(const Peer& voter, raft::Term term, NodeId candidate) {
  if (voter.destroyed) Blame("vote", voter, "votes although its disk has lost promises");
  const raft::HardState& durable = voter.disk.hard_state;
  if (durable.term < term || (durable.term == term && durable.voted_for != candidate)) {
    Blame("vote", voter, "votes for n", candidate.value, " in term ", term.value,
          ", but its disk does not say so");
  }
  RecordOf(term).voters[candidate.value - 1] |= 1 << (voter.id.value - 1);
}

void Oracle::SeeMessage(const Peer& from, const raft::Message& message) {
  if (const auto* vote = std::get_if<raft::VoteReply>(&message.body)) {
    if (vote->granted && !vote->pre_vote) SeeVote(from, message.term, message.to);
  } else if (const auto* reply = std::get_if<raft::AppendReply>(&message.body)) {
    if (reply->round > RecordOf(message.term).round) {
      Blame("heartbeat", from, "answers round ", reply->round, " of term ", message.term.value,
            ", which has not begun");
    }
    if (!reply->accepted) return;
    raft::LogIndex& acknowledged = RecordOf(message.term).acknowledged[from.id.value - 1];
    acknowledged = std::max(acknowledged, reply->match);
  } else if (const auto* heartbeat = std::get_if<raft::Heartbeat>(&message.body)) {
    RecordOf(message.term).round = heartbeat->round;
    // Today's followers do not rely on this promise of raft::Heartbeat. Other versions may.
    if (heartbeat->commit <= RecordOf(message.term).acknowledged[message.to.value - 1]) return;
    Blame("heartbeat", from, "tells n", message.to.value, " to commit index ",
          heartbeat->commit.value, ", which that one has not acknowledged");
  }
}

void Oracle::SeeWrite(const Peer& peer, const Write& write) const {
  if (!write.persist.hard_state) return;
  const raft::HardState& before = peer.disk.hard_state;
  const raft::HardState& after = *write.persist.hard_state;
  if (after.term < before.term) Blame("terms-fall", peer, "goes back to term ", after.term.value);
  if (after.term == before.term && before.voted_for != NodeId{} &&
      after.voted_for != before.voted_for) {
    Blame("vote", peer, "takes back its vote of term ", before.term.value);
  }
}

void Oracle::CheckLease(const Peer& peer, Micros now) const {
  if (!peer.leads() || peer.memory->role.term == newest_led_) return;
  if (!peer.memory->raft.LeaseValid(now)) return;
  Blame("leader-lease", peer, "believes in its lease of term ", peer.memory->role.term.value,
        ", but n", terms_[newest_led_.value].leader.value, " has won term ", newest_led_.value);
}

uint64_t Oracle::Digest() const {
  uint64_t hash = acknowledged_.value;
  const auto add = [&](auto... numbers) { ((hash = HashCombine(hash, numbers)), ...); };
  add(committed_.size(), terms_.size(), fates_.size());
  for (const auto& [entry, in] : committed_) add(entry.term.value, in.value);
  for (const TermRecord& term : terms_) {
    add(term.leader.value, term.round);
    for (size_t i = 0; i < kMostMasters; ++i) add(term.acknowledged[i].value << 8 | term.voters[i]);
  }
  for (const auto& fate : fates_) add(fate ? 1 + static_cast<uint64_t>(*fate) : 0);
  for (const raft::LogIndex floor : read_floors_) add(floor.value);
  // Their order means nothing.
  for (const auto& [entry, previous] : written_) {
    hash += HashCombine(raft::Digest(entry), previous.value);
  }
  return hash;
}

}  // namespace jfs::sim::raft_tier
