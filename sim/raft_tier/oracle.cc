#include "sim/raft_tier/oracle.h"

#include <algorithm>
#include <string>

#include "absl/strings/numbers.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/raft/codec.h"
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

static_assert(kMostMasters <= ProtocolOracle::kMostMasters);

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

void Oracle::SeeStep(const Peers& peers, const Peer& peer, const raft::Output& output) {
  if (peer.leads()) SeeLeader(peer);
  if (output.persist) {
    for (const raft::Entry& entry : output.persist->entries) {
      const raft::Entry* const before = peer.memory->raft.entry(entry.index - 1);
      protocol_.SeeEntry(peer.id, entry, before == nullptr ? raft::Term{} : before->term);
      if (peer.leads() && entry.kind == raft::EntryKind::kConfiguration) {
        SeeProposedChange(peer, entry);
      }
    }
  }
  for (raft::LogIndex index = output.committed.first; index < output.committed.end; ++index) {
    SeeCommit(peers, peer, index);
  }
  SeeMembership(peer);
  for (const raft::ProposalOutcome& outcome : output.proposals) SeeFate(outcome);
  for (const raft::ReadOutcome& read : output.reads) {
    reads_served_ += read.ready;
    const raft::LogIndex floor = read_floors_[read.id.value];
    if (!read.ready || read.index >= floor) continue;
    Blame("real-time-order", peer.id, "serves a read at index ", read.index.value, ", but ",
          floor.value, " was committed before the read came");
  }
}

void Oracle::SeeMembership(const Peer& peer) const {
  const raft::Membership& membership = peer.memory->raft.membership();
  if (membership.as_of == raft::LogIndex()) return;
  const raft::EntryKind kind = membership.as_of > committed()
                                   ? raft::EntryKind::kNoop
                                   : committed_[membership.as_of.value - 1].entry.kind;
  if (kind != raft::EntryKind::kAdmit && kind != raft::EntryKind::kConfiguration) {
    Blame("vote", peer.id, "counts a disk that no committed entry has admitted, as of index ",
          membership.as_of.value);
  }
}

void Oracle::SeeProposedChange(const Peer& leader, const raft::Entry& entry) const {
  const raft::Configuration next = raft::DecodeConfiguration(entry.payload.view()).value();
  if ((VotersOf(next, 0) & SetOf(leader.id)) != 0) return;
  Blame("membership", leader.id, "proposes ", ToText(entry), ", in which it has no vote");
}

void Oracle::SeeLeader(const Peer& leader) {
  const raft::Raft& raft = leader.memory->raft;
  const raft::Term term = leader.memory->role.term;
  const auto voter_sets = [&] {
    return VoterSetsOf(raft.membership(), raft.status().commit, term,
                       [&](raft::LogIndex index) { return raft.entry(index); });
  };
  if (!protocol_.SeeLeader(leader.id, term, voter_sets)) return;
  CheckVote(leader, term, leader.id);
  // A candidate asks for votes only when its log is durable. Late votes can elect it after a later
  // leader has committed more.
  for (const auto& [entry, in] : committed_) {
    if (in >= term || leader.disk.Holds({entry.index, entry.term})) continue;
    Blame("leader-completeness", leader.id, "leads term ", term.value, " without entry ",
          ToText(entry), ", which was committed in term ", in.value);
  }
}

void Oracle::SeeCommit(const Peers& peers, const Peer& peer, raft::LogIndex index) {
  const raft::Entry* const entry = peer.memory->raft.entry(index);
  if (entry == nullptr || index > committed() + 1) {
    Blame("committed-entry", peer.id, "commits index ", index.value,
          " without all entries up to it");
  }
  if (index <= committed()) {
    const raft::Entry& first = committed_[index.value - 1].entry;
    if (first == *entry) return;
    Blame("committed-entry", peer.id, "commits ", ToText(*entry), ", but ", ToText(first),
          " was committed before");
  }
  committed_.push_back({*entry, peer.memory->role.term});
  CheckNotDropped(*entry);
  // A destroyed disk may have acknowledged the entry before.
  MasterSet holders = 0;
  for (const auto& one : peers) {
    if (one->destroyed || one->disk.Holds({index, entry->term})) holders |= SetOf(one->id);
  }
  const auto check_holders = [&] {
    const MasterSet voters = VotersOf(configuration_, initial_masters_);
    if (IsMajority(holders, voters)) return;
    Blame("quorum-durability", peer.id, "commits ", ToText(*entry), ", which is on the disks of ",
          DescribeShare(holders, voters));
  };
  check_holders();
  if (entry->kind != raft::EntryKind::kConfiguration) return;
  const uint64_t before = configuration_.revision;
  configuration_ = raft::DecodeConfiguration(entry->payload.view()).value();
  if (configuration_.revision != before + 1) {
    Blame("membership", peer.id, "commits ", ToText(*entry), " after revision ", before);
  }
  check_holders();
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

void Oracle::CheckVote(const Peer& voter, raft::Term term, NodeId candidate) {
  if (voter.destroyed) Blame("vote", voter.id, "votes although its disk has lost promises");
  ProtocolOracle::CheckVoteIsDurable(voter.id, term, candidate, voter.disk.hard_state);
}

void Oracle::SeeMessage(const Peer& from, const raft::Message& message) {
  if (ProtocolOracle::IsVote(message)) CheckVote(from, message.term, message.to);
  protocol_.SeeMessage(message);
}

void Oracle::SeeWrite(const Peer& peer, const Write& write) const {
  if (!write.persist.hard_state) return;
  const raft::HardState& before = peer.disk.hard_state;
  const raft::HardState& after = *write.persist.hard_state;
  if (after.term < before.term)
    Blame("terms-fall", peer.id, "goes back to term ", after.term.value);
  if (after.term == before.term && before.voted_for != NodeId{} &&
      after.voted_for != before.voted_for) {
    Blame("vote", peer.id, "takes back its vote of term ", before.term.value);
  }
}

void Oracle::CheckLease(const Peer& peer, Micros now) const {
  if (!peer.leads() || !protocol_.IsSuperseded(peer.memory->role.term)) return;
  if (peer.memory->raft.LeaseValid(now)) protocol_.BlameLease(peer.id, peer.memory->role.term);
}

uint64_t Oracle::Digest() const {
  uint64_t hash = acknowledged_.value;
  const auto add = [&](auto... numbers) { ((hash = HashCombine(hash, numbers)), ...); };
  add(committed_.size(), protocol_.Digest(), fates_.size());
  for (const auto& [entry, in] : committed_) add(entry.term.value, in.value);
  for (const auto& fate : fates_) add(fate ? 1 + static_cast<uint64_t>(*fate) : 0);
  for (const raft::LogIndex floor : read_floors_) add(floor.value);
  return hash;
}

}  // namespace jfs::sim::raft_tier
