#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/raft/impl.h"
#include "core/raft/quorum.h"

// What a leader sends, and what it does with the answers (dissertation 3.5, 3.6.2, 10.2).
namespace jfs::raft {
namespace {

constexpr Duration kLongestSnapshotPause = 10 * kSecond;
// A follower without a state asks again sooner than that. If it does not, it has found its state.
constexpr Duration kStateLostFor = 120 * kSecond;

}  // namespace

void Raft::Impl::LeaderTimers() {
  // A leader gives up if no majority answers it (6.2). Otherwise it would keep the others from
  // electing a new one.
  std::vector<Micros> heard = {now_};
  for (const auto& [node, progress] : lead_->followers) {
    if (Counts(progress)) heard.push_back(std::max(progress.last_heard, lead_->since));
  }
  const Micros majority_heard = MajorityReached(member_count(), std::move(heard));
  if (majority_heard > lead_->majority_heard) {
    lead_->majority_heard = majority_heard;
    lead_->unanswered = 0;
  }
  if (now_ >= majority_heard + config_.election_timeout &&
      now_ >= lead_->since + config_.election_timeout &&
      lead_->unanswered >= config_.unanswered_heartbeats) {
    BecomeFollower(term(), NodeId{}, LeadershipEnd::kNoMajority);
    return;
  }
  CheckTransfer();
  CheckState();
  CheckDiskSpeed();
  if (role_ != Role::kLeader) return;
  if (now_ < lead_->heartbeat_deadline) return;
  lead_->heartbeat_deadline = now_ + config_.heartbeat_interval;
  ++lead_->unanswered;
  for (auto& [node, progress] : lead_->followers) {
    progress.Resume();
    if (auto point = config_.buggify.Draw(BuggifyPoint::kOldAppend, now_.value + node.value)) {
      SendOutOfTurn(node, *point);
    }
    if (progress.state() == Progress::State::kReplicate && progress.Stalled()) {
      // Appends in flight may be lost. An empty append after them makes the follower say so. If the
      // log is already compacted beyond that place, start again after the last acknowledged entry.
      if (progress.next() > log_.base().index) {
        SendAppend(progress, {});
      } else {
        progress.Rewind();
      }
    }
  }
  BroadcastHeartbeat();
}

void Raft::Impl::BroadcastHeartbeat() {
  const uint64_t round = lead_->rounds.Start(now_);
  for (const auto& [node, progress] : lead_->followers) {
    // Name only entries that the receiver is known to share. The end of its log may come from an
    // old leader.
    LogIndex commit = std::min(commit_, progress.match());
    if (config_.bugs.Has(PlantedBug::kR09HeartbeatCommit)) commit = commit_;
    Send(node, Heartbeat{.commit = commit, .round = round});
  }
  CompleteRounds();
}

void Raft::Impl::SendAppends() {
  lead_->spare_append_deadline = kNever;
  for (auto& [node, progress] : lead_->followers) {
    const Micros next = progress.last_append + config_.spare_append_interval;
    // What is read from the disk comes in groups already.
    const bool waiting =
        progress.next() <= log_.last_index() && progress.next() >= log_.cached_first();
    if (now_ < next && waiting && IsSpare(progress)) {
      lead_->spare_append_deadline = std::min(lead_->spare_append_deadline, next);
    } else {
      SendAppends(progress);
    }
  }
}

// Returns whether quicker members are a majority without this follower. The leader is one of them,
// unless its disk is behind.
bool Raft::Impl::IsSpare(const Progress& progress) const {
  const NodeId node = progress.member().node;
  if (progress.state() != Progress::State::kReplicate || node == lead_->transfer_to) return false;
  size_t quicker_members = durability_.durable_index() >= progress.match() ? 1 : 0;
  for (const auto& [id, other] : lead_->followers) {
    const bool quicker =
        other.match() > progress.match() || (other.match() == progress.match() && id < node);
    if (quicker && Counts(other)) ++quicker_members;
  }
  return quicker_members >= majority();
}

void Raft::Impl::SendAppends(Progress& progress) {
  while (progress.MaySend(config_.in_flight_messages, config_.in_flight_bytes)) {
    const LogIndex next = progress.next();
    const bool probing = progress.state() == Progress::State::kProbe;
    if (next > log_.last_index() && !probing) return;
    if (next < log_.first_index()) {
      // A snapshot begins with a checkpoint of the whole state. A silent follower takes none.
      const bool heard =
          IsHeard(progress) || config_.bugs.Has(PlantedBug::kR27SnapshotForTheSilent);
      if (!heard || now_ < progress.snapshot_after) return;
      progress.StartSnapshot(log_.base().index);
      OrderSnapshot(progress);
      return;
    }
    if (next < log_.cached_first() && next <= log_.last_index()) {
      progress.reading = true;
      out_.read_log.push_back({.for_follower = progress.member().node,
                               .range = {.first = next, .end = log_.cached_first()},
                               .max_bytes = config_.append_bytes});
      return;
    }
    std::vector<Entry> entries;
    size_t bytes = 0;
    for (LogIndex i = next; i <= log_.last_index(); ++i) {
      const Entry* entry = log_.at(i);
      bytes += entry->charged_bytes();
      if (!entries.empty() && bytes > config_.append_bytes) break;
      entries.push_back(*entry);
    }
    if (auto point = config_.buggify.Draw(BuggifyPoint::kShortAppend, now_.value + next.value)) {
      entries.resize(point->Between(probing ? 0 : 1, entries.size()));
    }
    SendAppend(progress, std::move(entries));
  }
}

void Raft::Impl::OrderSnapshot(Progress& progress) {
  if (progress.snapshot_under_way) return;
  progress.snapshot_under_way = true;
  progress.snapshot_ordered = now_;
  out_.send_snapshots.push_back({.to = progress.member().node});
}

void Raft::Impl::SendAppend(Progress& progress, std::vector<Entry> entries) {
  const LogIndex previous = progress.next() - 1;
  size_t bytes = 0;
  for (const Entry& entry : entries) bytes += entry.charged_bytes();
  const LogIndex last = previous + entries.size();
  SendEntries(progress.member().node, previous, std::move(entries));
  progress.Sent(last, bytes);
  progress.last_append = now_;
}

void Raft::Impl::SendEntries(NodeId to, LogIndex previous, std::vector<Entry> entries) {
  Send(to, AppendRequest{.previous_index = previous,
                         .previous_term = log_.term(previous),
                         .commit = commit_,
                         .round = lead_->rounds.latest(),
                         .entries = std::move(entries)});
}

void Raft::Impl::SendOutOfTurn(NodeId to, Random point) {
  const LogIndex end = log_.last_index() + 1;
  const LogIndex first = end - std::min(point.Below(8), end - log_.cached_first());
  std::vector<Entry> entries(point.Between(0, end - first));
  for (size_t i = 0; i < entries.size(); ++i) entries[i] = *log_.at(first + i);
  SendEntries(to, first - 1, std::move(entries));
}

void Raft::Impl::On(const LogRead& input) {
  if (role_ != Role::kLeader) return;
  const auto found = lead_->followers.find(input.for_follower);
  if (found == lead_->followers.end()) return;
  Progress& progress = found->second;
  if (!progress.reading) return;
  progress.reading = false;
  // Acknowledgements and refusals may have changed `progress` while the disk was read.
  if (!progress.MaySend(config_.in_flight_messages, config_.in_flight_bytes)) return;
  if (input.entries.empty()) {
    if (progress.next() >= log_.first_index()) {
      // The entries are gone although this node did not compact them. Only a snapshot can help.
      progress.StartSnapshot(log_.base().index);
      OrderSnapshot(progress);
    }
    return;
  }
  if (input.entries.front().index != progress.next()) return;
  // The log was compacted meanwhile, so the entry before these is gone. A snapshot will help.
  if (progress.next() < log_.first_index()) return;
  for (const Entry& entry : input.entries) {
    if (!log_.Has({.index = entry.index, .term = entry.term})) return;
  }
  SendAppend(progress, input.entries);
}

void Raft::Impl::OnAppendReply(const Message& message, const AppendReply& reply) {
  if (role_ != Role::kLeader) return;
  const auto found = lead_->followers.find(message.from.node);
  if (found == lead_->followers.end()) return;
  Progress& progress = found->second;
  if (!AcceptIdentity(progress, message.from, reply.admission_session, reply.round)) return;
  progress.last_heard = now_;
  progress.disk_low = reply.disk_low;
  progress.round = std::max(progress.round, std::min(reply.round, lead_->rounds.latest()));
  progress.newest_round = std::max(progress.newest_round, progress.round);
  // A follower cannot share more with this leader than the leader has.
  const LogIndex match = std::min(reply.match, log_.last_index());
  if (reply.accepted) {
    progress.Acknowledged(match);
    MaybeCommit();
    // The commit may include an admission that puts another disk in this node's own place.
    if (role_ != Role::kLeader) return;
  } else if (reply.busy) {
    progress.Busy(match);
  } else {
    LogIndex agree = match;
    if (match >= log_.base().index) {
      const EntryId common = log_.LastWithTermAtMost(match, reply.match_term);
      // If even the base has a newer term, the logs differ before the entries that are left here.
      agree = common.term <= reply.match_term ? common.index : log_.base().index - 1;
    }
    progress.Refused(agree);
  }
  CompleteRounds();
  MaybeProposeAdmission(progress);
}

void Raft::Impl::OnHeartbeatReply(const Message& message, const HeartbeatReply& reply) {
  if (role_ != Role::kLeader) return;
  const auto found = lead_->followers.find(message.from.node);
  if (found == lead_->followers.end()) return;
  Progress& progress = found->second;
  if (!AcceptIdentity(progress, message.from, reply.admission_session, reply.round)) return;
  progress.last_heard = now_;
  progress.disk_low = reply.disk_low;
  progress.round = std::max(progress.round, std::min(reply.round, lead_->rounds.latest()));
  progress.newest_round = std::max(progress.newest_round, progress.round);
  CompleteRounds();
  MaybeProposeAdmission(progress);
}

void Raft::Impl::CompleteRounds() {
  std::vector<uint64_t> rounds = {lead_->rounds.latest()};
  for (const auto& [node, progress] : lead_->followers) {
    if (Counts(progress)) rounds.push_back(progress.round);
  }
  lead_->rounds.Confirm(MajorityReached(member_count(), std::move(rounds)));
}

void Raft::Impl::MaybeCommit() {
  if (role_ != Role::kLeader) return;
  // The leader's own disk is one of the members' disks. So the leader may commit entries that its
  // own disk does not have yet (10.2.1).
  std::vector<LogIndex> durable = {durability_.durable_index()};
  for (const auto& [node, progress] : lead_->followers) {
    if (Counts(progress)) durable.push_back(progress.match());
  }
  LogIndex index = MajorityReached(member_count(), std::move(durable));
  if (config_.bugs.Has(PlantedBug::kR14OwnLogCommits) && index > commit_) {
    index = log_.last_index();
  }
  if (index <= commit_) return;
  // Counting copies commits only entries of the leader's own term. Older entries are committed with
  // them (3.6.2, figure 8).
  const bool own_term = log_.term(index) == term();
  if (!own_term && !config_.bugs.Has(PlantedBug::kR03CommitOldTerm)) return;
  AdvanceCommit(index);
}

// Returns whether an entry could need a disk that is nearly full. Members that are silent cannot
// help with it either.
bool Raft::Impl::NeedsLowDisk() const {
  size_t low = disk_low_ ? 1 : 0;
  size_t roomy = disk_low_ ? 0 : 1;
  for (const auto& [node, progress] : lead_->followers) {
    if (progress.disk_low) {
      ++low;
    } else if (IsHeard(progress)) {
      ++roomy;
    }
  }
  if (config_.bugs.Has(PlantedBug::kR30LowDisksCounted)) return low >= majority();
  return low > 0 && roomy < majority();
}

bool Raft::Impl::IsHeard(const Progress& progress) const {
  return now_ < progress.last_heard + 2 * config_.election_timeout;
}

LogIndex Raft::Impl::FollowersNeedAbove() const {
  LogIndex needed = log_.last_index();
  if (role_ != Role::kLeader || config_.bugs.Has(PlantedBug::kR29LogNotKept)) return needed;
  for (const auto& [node, progress] : lead_->followers) {
    if (progress.state() == Progress::State::kSnapshot) {
      needed = std::min(needed, progress.snapshot_pin());
    } else if (IsHeard(progress)) {
      needed = std::min(needed, progress.match());
    }
  }
  return needed;
}

void Raft::Impl::On(const SnapshotSent& input) {
  if (role_ != Role::kLeader) return;
  const auto found = lead_->followers.find(input.to);
  if (found == lead_->followers.end()) return;
  Progress& progress = found->second;
  // The follower came back with another disk, or as another run, after the transfer had begun. Its
  // end says nothing about the present one.
  if (!progress.snapshot_under_way) return;
  progress.EndSnapshot(input.ok,
                       input.ok ? std::min(input.at.index, log_.last_index()) : log_.base().index);
  progress.snapshot_under_way = false;
  if (input.ok) {
    progress.state_lost_until = Micros{};
    progress.snapshot_after = Micros{};
    progress.snapshot_pause = 0;
    return;
  }
  if (config_.bugs.Has(PlantedBug::kR31NoRestAfterSnapshot)) return;
  // An attempt reads the whole state. So attempts that fail take at most half of the time.
  progress.snapshot_pause = std::clamp(2 * progress.snapshot_pause, 2 * config_.heartbeat_interval,
                                       kLongestSnapshotPause);
  const Duration took = now_ - progress.snapshot_ordered;
  progress.snapshot_after = now_ + std::max(progress.snapshot_pause, took);
}

void Raft::Impl::On(const FollowerLostState& input) {
  if (role_ != Role::kLeader) return;
  const auto found = lead_->followers.find(input.follower);
  if (found == lead_->followers.end()) return;
  Progress& progress = found->second;
  progress.state_lost_until = now_ + kStateLostFor;
  // The follower goes on to take entries from its log's end. The snapshot fills what is before.
  if (now_ >= progress.snapshot_after) OrderSnapshot(progress);
}

}  // namespace jfs::raft
