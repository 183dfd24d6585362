#include <algorithm>

#include "core/base/check.h"
#include "core/raft/impl.h"

// Elections: dissertation 3.4 (votes), 3.6.1 (up-to-date check), 9.6 (pre-vote), 6.4.1 and 4.2.3 (a
// node that hears from a leader takes part in no election).
namespace jfs::raft {
namespace {

// A node without a state waits for so many more election timeouts before it campaigns. As a leader
// it could not serve, so the others go first.
constexpr uint64_t kTimeoutsWithoutState = 4;

}  // namespace

void Raft::Impl::ResetElectionTimer() {
  const Duration jitter = random_.Below(config_.election_timeout);
  const uint64_t timeouts = state_lost_ ? 1 + kTimeoutsWithoutState : 1;
  election_deadline_ = now_ + timeouts * config_.election_timeout + jitter;
}

void Raft::Impl::BecomeFollower(Term term, NodeId leader, LeadershipEnd why) {
  CHECK_GE(term, hard_.term);
  const bool lost_leadership = role_ == Role::kLeader;
  if (term > hard_.term) {
    hard_.term = term;
    hard_.voted_for = NodeId{};
    hard_dirty_ = true;
  } else if (config_.bugs.Has(PlantedBug::kR02VoteForgotten) && role_ != Role::kFollower) {
    hard_.voted_for = NodeId{};
    hard_dirty_ = true;
  }
  if (lost_leadership) {
    const bool handed_over = why == LeadershipEnd::kNewerTerm && lead_->transfer_to != NodeId{} &&
                             lead_->timeout_now_sent;
    last_end_ = handed_over ? LeadershipEnd::kHandedOver : why;
    FailReads();
    lead_.reset();
  }
  if (role_ != Role::kFollower || lost_leadership) ResetElectionTimer();
  role_ = Role::kFollower;
  votes_.clear();
  if (leader_ != leader) {
    leader_ = leader;
    // Entries that agree with one leader's log may differ from the next leader's, unless they
    // are committed.
    matched_ = commit_;
  }
}

bool Raft::Impl::Sticky() const {
  if (role_ == Role::kLeader) return true;
  // leader_heard_ begins with the start of the process, because the run before may have heard from
  // a leader.
  return now_ < leader_heard_ + config_.election_timeout;
}

bool Raft::Impl::UpToDate(const EntryId& candidate) const {
  const EntryId mine = log_.last();
  if (config_.bugs.Has(PlantedBug::kR04IndexBeforeTerm)) {
    if (candidate.index != mine.index) return candidate.index > mine.index;
    return candidate.term >= mine.term;
  }
  // The later term wins, then the longer log (3.6.1). A cluster may begin with committed entries
  // that a voter does not have yet.
  const auto covers = [&](const EntryId& other) {
    if (candidate.term != other.term) return candidate.term > other.term;
    return candidate.index >= other.index;
  };
  if (config_.bugs.Has(PlantedBug::kR24BeginningIgnored)) return covers(mine);
  return covers(mine) && covers(hard_.membership.as_of_entry());
}

EntryId Raft::Impl::KnownCommitted() const {
  return {.index = commit_, .term = log_.term(commit_)};
}

void Raft::Impl::BecomePreCandidate() {
  if (role_ == Role::kLeader) {
    BecomeFollower(term(), NodeId{});
  }
  role_ = Role::kPreCandidate;
  leader_ = NodeId{};
  matched_ = commit_;
  ResetElectionTimer();
  RequestVotes(/*pre_vote=*/true, /*transfer=*/false);
  votes_[config_.self] = {.from = self(), .granted = true};
  CountVotes();
}

void Raft::Impl::BecomeCandidate(bool transfer) {
  role_ = Role::kCandidate;
  leader_ = NodeId{};
  matched_ = commit_;
  ++hard_.term;
  hard_.voted_for = config_.self;
  hard_dirty_ = true;
  campaign_transfer_ = transfer;
  campaign_token_ = PersistToken{};
  ResetElectionTimer();
  RequestVotes(/*pre_vote=*/false, transfer);
  if (config_.bugs.Has(PlantedBug::kR07UnpersistedTail)) {
    votes_[config_.self] = {.from = self(), .granted = true};
    CountVotes();
  }
}

void Raft::Impl::RequestVotes(bool pre_vote, bool transfer) {
  votes_.clear();
  votes_counted_twice_ = 0;
  const VoteRequest request = {.pre_vote = pre_vote,
                               .transfer = transfer,
                               .last_index = log_.last_index(),
                               .last_term = log_.last_term()};
  for (const Member& member : hard_.membership.members) {
    if (member.node == config_.self) continue;
    if (pre_vote) {
      SendInTerm(member.node, term() + 1, request);
    } else if (config_.bugs.Has(PlantedBug::kR07UnpersistedTail)) {
      Send(member.node, request);
    } else {
      // The own vote, and every entry that the request counts, must be on disk before any peer can
      // answer. Otherwise this node could crash and vote again in the term, or win votes with a
      // shorter log.
      SendAfterDurable(member.node, log_.last_index(), request);
    }
  }
}

void Raft::Impl::VoteForSelfDurable() {
  if (campaign_token_ == PersistToken{}) return;
  if (durability_.TokenFor(LogIndex{}) != PersistToken{}) return;
  votes_[config_.self] = {.from = self(), .granted = true};
  CountVotes();
}

void Raft::Impl::OnVoteRequest(const Message& message, const VoteRequest& request) {
  // A recovering node has lost promises, so it must not make new ones.
  if (hard_.recovering) return;
  // While a leader may have a lease, a candidate gets no answer, not even a newer term (4.2.3). The
  // exception is a candidate that the leader itself has asked to campaign. The rule includes
  // requests for this node's own term: another message may have raised the term after this node
  // heard from the leader, and a vote would still end the lease. (A pre-vote for the own term is
  // refused below.)
  const bool could_grant = message.term > term() || (message.term == term() && !request.pre_vote);
  if (Sticky() && !request.transfer && could_grant) return;
  const EntryId last = {.index = request.last_index, .term = request.last_term};
  if (request.pre_vote) {
    const bool granted = message.term > term() && UpToDate(last);
    VoteReply reply = {.pre_vote = true, .granted = granted, .commit = KnownCommitted()};
    // A grant carries the term that it is for. A refusal carries this node's own term, so that a
    // candidate with an older term learns of it.
    SendInTerm(message.from.node, granted ? message.term : term(), reply);
    return;
  }
  if (message.term < term()) {
    Send(message.from.node, VoteReply{.commit = KnownCommitted()});
    return;
  }
  if (message.term > term()) BecomeFollower(message.term, NodeId{});
  const NodeId candidate = message.from.node;
  const bool free = hard_.voted_for == NodeId{} && leader_ == NodeId{};
  const bool granted = (free || hard_.voted_for == candidate) && UpToDate(last);
  VoteReply reply = {.granted = granted, .commit = KnownCommitted()};
  if (!granted) {
    Send(candidate, reply);
    return;
  }
  if (hard_.voted_for != candidate) {
    hard_.voted_for = candidate;
    hard_dirty_ = true;
  }
  ResetElectionTimer();
  if (config_.bugs.Has(PlantedBug::kR01VoteNotDurable)) {
    Send(candidate, reply);
  } else {
    SendAfterDurable(candidate, LogIndex{}, reply);
  }
}

void Raft::Impl::OnVoteReply(const Message& message, const VoteReply& reply) {
  if (log_.Has(reply.commit)) AdvanceCommit(reply.commit.index);
  const bool pre_vote_as_vote =
      config_.bugs.Has(PlantedBug::kR06PreVoteLeaks) && role_ == Role::kCandidate && reply.granted;
  if (reply.pre_vote && !pre_vote_as_vote) {
    if (role_ != Role::kPreCandidate) return;
    // A grant counts only for the term that was asked for last.
    if (reply.granted && message.term != term() + 1) return;
  } else {
    if (role_ != Role::kCandidate || message.term != term()) return;
  }
  if (reply.granted) ++votes_counted_twice_;
  votes_[message.from.node] = {.from = message.from, .granted = reply.granted};
  CountVotes();
}

void Raft::Impl::CountVotes() {
  size_t granted = 0;
  for (const auto& [node, vote] : votes_) {
    // Only disks that the committed membership names have votes.
    if (vote.granted && CountsNow(vote.from)) ++granted;
  }
  if (config_.bugs.Has(PlantedBug::kR05VoteCountedTwice)) {
    granted = votes_counted_twice_ + (votes_.contains(config_.self) ? 1 : 0);
  }
  if (granted < majority()) return;
  if (role_ == Role::kPreCandidate) {
    BecomeCandidate(/*transfer=*/false);
  } else {
    BecomeLeader();
  }
}

void Raft::Impl::OnTimeoutNow(const Message& message) {
  if (role_ != Role::kFollower || hard_.recovering || state_lost_) return;
  if (leader_ != NodeId{} && leader_ != message.from.node) return;
  // The leader itself wants this election. So there is no pre-vote, and voters need not wait until
  // the leader is silent (3.10).
  BecomeCandidate(/*transfer=*/true);
}

void Raft::Impl::BecomeLeader() {
  role_ = Role::kLeader;
  leader_ = config_.self;
  votes_.clear();
  // Not emplace(): clang 14 cannot yet default-construct a nested struct with initialised members
  // at the place where the optional is declared.
  lead_ = Leadership{};
  lead_->since = now_;
  lead_->heartbeat_deadline = now_;
  lead_->first_index = log_.last_index() + 1;
  for (const Member& member : hard_.membership.members) {
    if (member.node == config_.self) continue;
    LogIndex next = log_.last_index() + 1;
    if (auto point =
            config_.buggify.Draw(BuggifyPoint::kLowStart, now_.value + member.node.value)) {
      next = next - std::min(point->Between(1, 8), next - log_.first_index());
    }
    Progress progress(member, next);
    progress.last_heard = now_;
    lead_->followers.emplace(member.node, progress);
  }
  // Committing this entry also commits the entries of earlier terms (3.6.2). It also shows up to
  // which index reads must wait (6.4).
  Append({.term = term(), .index = log_.last_index() + 1, .kind = EntryKind::kNoop});
}

}  // namespace jfs::raft
