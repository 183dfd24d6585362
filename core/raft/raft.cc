#include "core/raft/raft.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/overload.h"
#include "core/base/random.h"
#include "core/raft/codec.h"
#include "core/raft/impl.h"

namespace jfs::raft {
namespace {

LogIndex LastOf(const Recovered& recovered) {
  return recovered.base.index + recovered.entries.size();
}

uint64_t SessionOf(const Config& config, uint64_t seed) {
  return std::max<uint64_t>(Mix64(Mix64(seed) ^ config.incarnation.value), 1);
}

}  // namespace

Raft::Raft(Config config, Recovered recovered, Micros now, uint64_t seed)
    : impl_(std::make_unique<Impl>(std::move(config), std::move(recovered), now, seed)) {}
Raft::Raft(const Raft& other) : impl_(std::make_unique<Impl>(*other.impl_)) {}
Raft::Raft(Raft&& other) noexcept = default;
Raft::~Raft() = default;
Output Raft::Step(Micros now, const Input& input) { return impl_->Step(now, input); }
bool Raft::LeaseValid(Micros now) const { return impl_->LeaseValid(now); }
const Entry* Raft::entry(LogIndex index) const { return impl_->entry(index); }
RoleSummary Raft::role_summary() const { return impl_->role_summary(); }
const Membership& Raft::membership() const { return impl_->membership(); }
void Raft::ReadStatus(Status* status) const { impl_->ReadStatus(status); }

Status Raft::status() const {
  Status status;
  ReadStatus(&status);
  return status;
}

Raft::Impl::Impl(Config config, Recovered recovered, Micros now, uint64_t seed)
    : config_(std::move(config)),
      session_(SessionOf(config_, seed)),
      random_(seed),
      now_(now),
      hard_(std::move(recovered.hard_state)),
      log_(recovered.base, {}),
      durability_(LastOf(recovered)),
      commit_(std::max(recovered.base.index, recovered.applied)),
      applied_(commit_),
      leader_heard_(now),
      state_lost_(recovered.state_lost),
      copied_(recovered.copied),
      formation_(self(), hard_.membership.as_of_entry(), config_.initial_members),
      hello_deadline_(now) {
  CHECK_GE(config_.election_timeout, kLeasePromise);
  CHECK(std::is_sorted(config_.initial_members.begin(), config_.initial_members.end()));
  CHECK(std::find(config_.initial_members.begin(), config_.initial_members.end(), config_.self) !=
        config_.initial_members.end());
  CHECK_LE(commit_, LastOf(recovered)) << "state ahead of the log: the log must restart at it";
  for (Entry& entry : recovered.entries) {
    CHECK_GE(entry.term, log_.last_term());
    if (entry.kind == EntryKind::kAdmit && entry.index > commit_) {
      std::optional<Admission> admission = DecodeAdmission(entry.payload.view());
      CHECK(admission.has_value()) << "entry " << entry.index;
      pending_admissions_.push_back({.index = entry.index, .admission = *admission});
    }
    log_.Append(std::move(entry));
  }
  if (recovered.applied_term != Term{}) {
    CHECK_EQ(log_.term(applied_), recovered.applied_term)
        << "the log does not lead up to the state: it must restart at it";
  }
  if (hard_.term < log_.last_term()) {
    // This happens only if the state is ahead of the log: other nodes' disks committed its entries.
    // This node cannot have sent a vote in that term, because the vote would have been durable.
    CHECK_EQ(log_.last_index(), log_.base().index);
    hard_.term = log_.last_term();
    hard_.voted_for = NodeId{};
    hard_dirty_ = true;
  }
  hard_dirty_ = hard_dirty_ || recovered.hard_state_changed;
  if (recovered.corrupt && !hard_.recovering) {
    hard_.recovering = true;
    hard_dirty_ = true;
  }
  if (formed() && !hard_.membership.Contains(self()) && !hard_.recovering) {
    hard_.recovering = true;
    hard_dirty_ = true;
  }
  if (copied_ && formed() && !hard_.recovering) {
    hard_.recovering = true;
    only_copied_ = true;
  }
  // Peers lock a record that names this disk's incarnation. So they may hear of it only once it is
  // durable, which it is after the log's first batch.
  if (!formed()) hard_dirty_ = true;
  // Only committed entries change the membership. So its last admission is committed.
  const EntryId admitted = hard_.membership.as_of_entry();
  if (log_.Has(admitted)) commit_ = std::max(commit_, admitted.index);
  while (!pending_admissions_.empty() && pending_admissions_.front().index <= commit_) {
    pending_admissions_.pop_front();
  }
  matched_ = commit_;
  committed_from_ = applied_;
  if (formed()) role_ = Role::kFollower;
  ResetElectionTimer();
  log_.Evict(std::min(applied_, durability_.durable_index()), config_.cached_bytes);
}

Output Raft::Impl::Step(Micros now, const Input& input) {
  CHECK_GE(now, now_) << "the driver's clock went back";
  now_ = now;
  out_ = Output{};
  const View before = view();
  std::visit([this](const auto& in) { On(in); }, input);
  FinishStep();
  if (oracle_checks()) {
    const View after = view();
    CheckView(after, config_.self);
    CheckTransition(before, after);
    CHECK(log_.TermsOrdered()) << "terms fall along the log";
  }
  return std::move(out_);
}

View Raft::Impl::view() const {
  return {.role = role_,
          .term = hard_.term,
          .voted_for = hard_.voted_for,
          .leader = leader_,
          .commit = commit_,
          .applied = applied_,
          .durable = durability_.durable_index(),
          .base = log_.base(),
          .last = log_.last(),
          .as_of = hard_.membership.as_of,
          .cluster = hard_.membership.cluster,
          .recovering = hard_.recovering};
}

// Only a tick checks the timers. So after a pause of the process, waiting messages are
// handled first.
void Raft::Impl::On(const Tick&) { RunTimers(); }

void Raft::Impl::On(const Received& input) {
  const Message& message = input.message;
  if (message.to != config_.self || message.from.node == config_.self) return;
  if (const auto* hello = std::get_if<Hello>(&message.body)) {
    OnHello(message, *hello);
    return;
  }
  if (!formed() || message.cluster != hard_.membership.cluster) return;
  const auto& members = hard_.membership.members;
  if (std::none_of(members.begin(), members.end(),
                   [&](const Member& m) { return m.node == message.from.node; })) {
    return;
  }
  // Votes have their own rules for terms. A request may have to be ignored even if its term is
  // newer, and a pre-vote carries a term that has not begun.
  if (const auto* request = std::get_if<VoteRequest>(&message.body)) {
    OnVoteRequest(message, *request);
    return;
  }
  const auto* vote = std::get_if<VoteReply>(&message.body);
  if (vote != nullptr && vote->pre_vote && vote->granted) {
    OnVoteReply(message, *vote);
    return;
  }
  if (message.term < term()) {
    RefuseStale(message);
    return;
  }
  if (message.term > term()) BecomeFollower(message.term, NodeId{});
  std::visit(Overload{[](const Hello&) {}, [](const VoteRequest&) {},
                      [&](const VoteReply& body) { OnVoteReply(message, body); },
                      [&](const AppendRequest& body) { OnAppendRequest(message, body); },
                      [&](const AppendReply& body) { OnAppendReply(message, body); },
                      [&](const Heartbeat& body) { OnHeartbeat(message, body); },
                      [&](const HeartbeatReply& body) { OnHeartbeatReply(message, body); },
                      [&](const TimeoutNow&) { OnTimeoutNow(message); }},
             message.body);
}

void Raft::Impl::On(const Durable& input) {
  const bool queue_is_slow = config_.bugs.Has(PlantedBug::kR28QueueIsSlow);
  durability_.Completed(queue_is_slow ? Micros() : now_, input.token,
                        {.index = input.last, .term = input.term});
  if (role_ == Role::kCandidate) VoteForSelfDurable();
  MaybeCommit();
}

void Raft::Impl::On(const Applied& input) {
  CHECK_LE(input.index, commit_) << "applied what is not committed";
  applied_ = std::max(applied_, input.index);
}

void Raft::Impl::On(const StateDurable& input) {
  const LogIndex through = input.through.index;
  CHECK_LE(through, applied_);
  if (through <= log_.base().index) return;
  CHECK_EQ(log_.term(through), input.through.term);
  // Two followers may have committed entries that are not yet in the log on this node's disk. Now
  // the durable state includes them.
  durability_.CoveredThrough(through);
  const LogIndex needed = FollowersNeedAbove();
  LogIndex base = log_.base().index;
  while (base < through) {
    const size_t kept = log_.bytes(base, log_.last_index());
    if (kept <= config_.trailing_bytes && base >= input.excess_through) break;
    if (base >= needed && kept <= config_.snapshot_pin_bytes) break;
    ++base;
  }
  if (base == log_.base().index) return;
  log_.CompactThrough(base);
  out_.compact_below = base + 1;
  out_.compact_term = log_.base().term;
}

void Raft::Impl::On(const SnapshotInstalled& input) {
  CHECK_GE(input.at.index, applied_) << "a snapshot took the state back";
  if (formed() && input.membership.formed()) {
    CHECK_EQ(input.membership.cluster, hard_.membership.cluster);
    if (input.membership.as_of > hard_.membership.as_of) {
      hard_.membership = input.membership;
      hard_dirty_ = true;
      if (!hard_.membership.Contains(self()) && !hard_.recovering) {
        // Another disk has replaced this one, so it gives no votes from now on, as
        // in AdmissionCommitted.
        hard_.recovering = true;
        BecomeFollower(term(), role_ == Role::kLeader ? NodeId{} : leader_,
                       LeadershipEnd::kReplaced);
      }
    }
  }
  if (log_.Has(input.at)) {
    // The log has the snapshot's last entry, so the entries after it stay valid.
    log_.CompactThrough(input.at.index);
    out_.compact_below = input.at.index + 1;
    out_.compact_term = input.at.term;
    durability_.CoveredThrough(input.at.index);
  } else {
    log_.Reset(input.at);
    durability_.Reset(input.at.index);
    reset_to_ = input.at;
    truncate_from_.reset();
    persist_from_ = LogIndex{};
    pending_admissions_.clear();
  }
  while (!pending_admissions_.empty() && pending_admissions_.front().index <= input.at.index) {
    pending_admissions_.pop_front();
  }
  if (term() < input.at.term) BecomeFollower(input.at.term, NodeId{});
  commit_ = std::max(commit_, input.at.index);
  committed_from_ = std::max(committed_from_, input.at.index);
  applied_ = input.at.index;
  matched_ = std::max(matched_, input.at.index);
  state_lost_ = false;
}

void Raft::Impl::On(const StateLost&) {
  state_lost_ = true;
  if (role_ == Role::kLeader) {
    CheckState();
  } else {
    ResetElectionTimer();
  }
}

void Raft::Impl::On(const DiskSpace& input) { disk_low_ = input.low; }

void Raft::Impl::RunTimers() {
  if (role_ == Role::kForming) FormingTimers();
  if (role_ == Role::kForming) return;
  if (role_ == Role::kLeader) {
    LeaderTimers();
    return;
  }
  if (now_ < election_deadline_) return;
  // A recovering node must not campaign. Nor may a node that lacks committed entries. And if the
  // disk hangs, the node cannot store its own vote.
  if (hard_.recovering || !UpToDate(log_.last()) || DiskHung()) {
    ResetElectionTimer();
    return;
  }
  BecomePreCandidate();
}

void Raft::Impl::FinishStep() {
  MaybeLeaveRecovering();
  if (role_ == Role::kLeader) {
    lead_->disks_low = NeedsLowDisk();
    AnswerReads();
    SendAppends();
    MaybeFinishTransfer();
  }
  CommitProposals();
  ResolveLostProposals();
  ReleaseMemory();
  IssuePersist();
  PersistToken after;
  for (Promise& promise : promises_) {
    after = std::max(after, durability_.TokenFor(promise.index));
    if (config_.bugs.Has(PlantedBug::kR15AckBeforeSync)) {
      out_.send.push_back(std::move(promise.message));
    } else {
      out_.after_durable.push_back(std::move(promise.message));
    }
  }
  promises_.clear();
  if (!out_.after_durable.empty()) out_.after = after;
  if (commit_ > committed_from_) {
    out_.committed = {.first = committed_from_ + 1, .end = commit_ + 1};
    committed_from_ = commit_;
  }
  out_.next_deadline = NextDeadline();
}

void Raft::Impl::IssuePersist() {
  const bool entries = persist_from_ != LogIndex{};
  if (!hard_dirty_ && !truncate_from_ && !reset_to_ && !entries) return;
  Persist persist;
  if (hard_dirty_) {
    persist.hard_state = hard_;
    if (only_copied_) persist.hard_state->recovering = false;
  }
  persist.truncate_from = truncate_from_;
  persist.reset_to = reset_to_;
  EntryId last;
  if (entries) {
    for (LogIndex i = persist_from_; i <= log_.last_index(); ++i) {
      persist.entries.push_back(*log_.at(i));
    }
    last = {.index = persist.entries.back().index, .term = persist.entries.back().term};
  }
  persist.token = durability_.Issue(now_, hard_dirty_, persist_from_, last);
  if (role_ == Role::kCandidate && campaign_token_ == PersistToken{}) {
    campaign_token_ = persist.token;
  }
  hard_dirty_ = false;
  truncate_from_.reset();
  reset_to_.reset();
  persist_from_ = LogIndex{};
  out_.persist = std::move(persist);
}

void Raft::Impl::ReleaseMemory() {
  log_.Evict(std::min(applied_, durability_.durable_index()), config_.cached_bytes);
}

Micros Raft::Impl::NextDeadline() const {
  if (role_ == Role::kForming) return hello_deadline_;
  if (role_ != Role::kLeader) return election_deadline_;
  Micros deadline = std::min(lead_->heartbeat_deadline, lead_->spare_append_deadline);
  if (lead_->transfer_to != NodeId{}) deadline = std::min(deadline, lead_->transfer_deadline);
  return deadline;
}

void Raft::Impl::SendInTerm(NodeId to, Term term, Body body) {
  out_.send.push_back({.from = self(),
                       .to = to,
                       .cluster = hard_.membership.cluster,
                       .term = term,
                       .body = std::move(body)});
}

void Raft::Impl::Send(NodeId to, Body body) { SendInTerm(to, term(), std::move(body)); }

void Raft::Impl::SendAfterDurable(NodeId to, LogIndex index, Body body) {
  promises_.push_back({.index = index,
                       .message = {.from = self(),
                                   .to = to,
                                   .cluster = hard_.membership.cluster,
                                   .term = term(),
                                   .body = std::move(body)}});
}

void Raft::Impl::Append(Entry entry) {
  if (persist_from_ == LogIndex{}) persist_from_ = entry.index;
  if (entry.kind == EntryKind::kAdmit) {
    std::optional<Admission> admission = DecodeAdmission(entry.payload.view());
    // DecodeMessage has already checked the payload.
    CHECK(admission.has_value()) << "entry " << entry.index << " is no admission";
    pending_admissions_.push_back({.index = entry.index, .admission = *admission});
  }
  log_.Append(std::move(entry));
}

void Raft::Impl::TruncateFrom(LogIndex index) {
  if (index > log_.last_index()) return;
  if (oracle_checks()) CHECK_GT(index, commit_) << "a committed entry would be cut off (3.6.3)";
  log_.TruncateFrom(index);
  durability_.Truncated(index);
  truncate_from_ = truncate_from_ ? std::min(*truncate_from_, index) : index;
  if (persist_from_ != LogIndex{} && persist_from_ >= index) persist_from_ = LogIndex{};
  commit_ = std::min(commit_, index - 1);
  committed_from_ = std::min(committed_from_, commit_);
  applied_ = std::min(applied_, commit_);
  matched_ = std::min(matched_, index - 1);
  while (!pending_admissions_.empty() && pending_admissions_.back().index >= index) {
    pending_admissions_.pop_back();
  }
}

void Raft::Impl::AdvanceCommit(LogIndex index) {
  index = std::min(index, log_.last_index());
  if (index <= commit_) return;
  commit_ = index;
  while (!pending_admissions_.empty() && pending_admissions_.front().index <= commit_) {
    const PendingAdmission committed = pending_admissions_.front();
    pending_admissions_.pop_front();
    AdmissionCommitted(committed.index, committed.admission);
  }
}

RoleSummary Raft::Impl::role_summary() const {
  return {.role = role_,
          .term = hard_.term,
          .leader = leader_,
          .ready = role_ == Role::kLeader && OwnTermCommitted(),
          .recovering = hard_.recovering,
          .last_end = last_end_,
          .disks_low = role_ == Role::kLeader && lead_->disks_low};
}

void Raft::Impl::ReadStatus(Status* out) const {
  const RoleSummary now = role_summary();
  Status& status = *out;
  status.role = now.role;
  status.term = now.term;
  status.voted_for = hard_.voted_for;
  status.leader = now.leader;
  status.commit = commit_;
  status.applied = applied_;
  status.durable = durability_.durable_index();
  status.last_index = log_.last_index();
  status.last_term = log_.last_term();
  status.first_index = log_.first_index();
  status.recovering = now.recovering;
  status.state_lost = state_lost_;
  status.ready = now.ready;
  status.disk_low = disk_low_;
  status.transferring = lead_ && lead_->transfer_to != NodeId{};
  status.rival = NodeId{};
  status.missing.clear();
  if (role_ == Role::kForming) {
    status.rival = rival_;
    status.missing = formation_.Missing();
  }
  status.membership = hard_.membership;
  status.followers.clear();
  if (lead_) {
    for (const auto& [node, progress] : lead_->followers) {
      status.followers.push_back({.node = node,
                                  .match = progress.match(),
                                  .next = progress.next(),
                                  .counts = Counts(progress),
                                  .state_lost = LacksState(progress),
                                  .snapshotting = progress.state() == Progress::State::kSnapshot,
                                  .last_heard = progress.last_heard});
    }
  }
  status.uncommitted_bytes = log_.bytes(commit_, log_.last_index());
  status.cached_bytes = log_.cached_bytes();
}

}  // namespace jfs::raft
