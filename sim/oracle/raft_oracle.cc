#include "sim/oracle/raft_oracle.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// Longer than a leader can go on with what it knew about a follower. Messages can be late.
constexpr Duration kSlowNews = 10 * kSecond;
// A leader that rests longer after each failure begins fewer snapshots in the time of slow news.
constexpr size_t kManySnapshots = 30;

}  // namespace

bool RaftOracle::OlderThanALeader(NodeId node) const {
  if (leaders_.empty()) return false;
  const auto own = std::find_if(leaders_.rbegin(), leaders_.rend(),
                                [node](const auto& leader) { return leader.second == node; });
  return own != leaders_.rend() && own->first < leaders_.rbegin()->first;
}

void RaftOracle::AfterStep(Micros now, Micros local, NodeId node, uint64_t run,
                           const Master& master) {
  const node::NodeStatus& status = master.status();
  if (status.phase == node::Phase::kRecovering || status.phase == node::Phase::kStopped) return;
  const raft::Status& raft = status.raft;
  Seen& seen = seen_[node];
  if (seen.run != run) {
    const bool was_recovering = seen.was_recovering;
    seen = Seen{};
    seen.run = run;
    seen.was_recovering = was_recovering;
    seen.snapshots_installed = status.snapshots_installed;
    // Up to here the hash of the state covers the entries.
    seen.commit = raft.applied;
    seen.applied = raft.applied;
    seen.last_index = raft.last_index;
    if (status.phase == node::Phase::kRunning) {
      history_->CheckState(node, raft.applied.value, status.state_hash);
    }
  }
  if (raft.term < seen.term) {
    Violate("terms-fall", absl::StrCat("node ", node.value, " went from term ", seen.term.value,
                                       " to ", raft.term.value));
  }
  if (raft.commit < seen.commit) {
    Violate("commit-falls", absl::StrCat("node ", node.value, " went from commit index ",
                                         seen.commit.value, " to ", raft.commit.value));
  }
  if (raft.role == raft::Role::kLeader) CheckLeader(node, master, raft);
  if (raft.role == raft::Role::kLeader && seen.role != raft::Role::kLeader) {
    probes_->Hit(Probe::kElections);
    if (history_->reference().safe_mode()) probes_->Hit(Probe::kSafeModeElections);
  }
  if (raft.last_index < seen.last_index) probes_->Hit(Probe::kLogTruncations);
  CheckCommitted(node, master, raft, seen);
  if (status.phase == node::Phase::kRunning && raft.applied != seen.applied) {
    history_->CheckState(node, raft.applied.value, status.state_hash);
  }
  if (seen.was_recovering && !raft.recovering) probes_->Hit(Probe::kReadmissions);
  if (seen.state_lost && !raft.state_lost) probes_->Hit(Probe::kStatesReplaced);
  if (raft.state_lost && raft.role == raft::Role::kLeader && seen.role != raft::Role::kLeader) {
    probes_->Hit(Probe::kLeadersWithoutState);
  }
  seen.state_lost = raft.state_lost;
  probes_->Hit(Probe::kSnapshotInstalls, status.snapshots_installed - seen.snapshots_installed);
  probes_->Hit(Probe::kSnapshotsSent, status.snapshots_sent - seen.snapshots_sent);
  const bool still_leads = seen.role == raft::Role::kLeader && raft.role == raft::Role::kLeader;
  if (keeps_log_ && still_leads && status.snapshots_installed == seen.snapshots_installed) {
    CheckLogKept(local, node, raft, seen);
  }
  seen.first_index = raft.first_index;
  seen.followers = raft.followers;
  if (status.snapshots_installed > seen.snapshots_installed) seen.snapshots_begun.clear();
  seen.was_recovering = raft.recovering;
  seen.snapshots_installed = status.snapshots_installed;
  seen.snapshots_sent = status.snapshots_sent;
  seen.term = raft.term;
  seen.role = raft.role;
  seen.commit = raft.commit;
  seen.last_index = raft.last_index;
  if (status.phase == node::Phase::kRunning) seen.applied = raft.applied;
  if (now > seen.at + kSecond) seen.awake_since = now;
  seen.at = now;
  if (now >= seen.later_at + kSlowNews) {
    seen.earlier_at = seen.later_at;
    seen.earlier_applied = seen.later_applied;
    seen.later_at = now;
    seen.later_applied = seen.applied;
  }
  CheckSnapshots(now, node, raft, &seen);
}

void RaftOracle::CheckSnapshots(Micros now, NodeId leader, const raft::Status& status, Seen* seen) {
  std::set<NodeId> receivers;
  for (const raft::FollowerStatus& follower : status.followers) {
    if (!follower.snapshotting) continue;
    receivers.insert(follower.node);
    const auto found = seen_.find(follower.node);
    if (seen->snapshot_for.count(follower.node) > 0 || found == seen_.end()) continue;
    Seen& other = found->second;
    // Another leader does not know of earlier attempts.
    if (std::exchange(other.snapshots_in, status.term) != status.term) {
      other.snapshots_begun.clear();
    }
    other.snapshots_begun.push_back(now);
    if (other.snapshots_begun.size() > kManySnapshots) other.snapshots_begun.pop_front();
    if (other.snapshots_begun.size() == kManySnapshots &&
        now < other.snapshots_begun.front() + kSlowNews) {
      Violate("snapshot", absl::StrCat(kManySnapshots, " snapshots for node ", follower.node.value,
                                       " failed within ", kSlowNews / kSecond, " s"));
    }
    // After a pause, the leader first takes old messages, and cannot know their age.
    if (now <= seen->awake_since + kSlowNews) continue;
    if (now > other.at + kSlowNews) {
      Violate("snapshot", absl::StrCat("node ", leader.value, " begins a snapshot for node ",
                                       follower.node.value, ", which has done nothing for ",
                                       (now - other.at) / kSecond, " s"));
    }
    const bool whole = !other.state_lost && !other.was_recovering && !follower.state_lost;
    if (whole && other.earlier_at != Micros() && other.earlier_applied >= status.first_index) {
      Violate(
          "snapshot",
          absl::StrCat("node ", leader.value, " begins a snapshot for node ", follower.node.value,
                       ", which has had everything up to ", other.earlier_applied.value,
                       " for long, and the log begins at ", status.first_index.value));
    }
  }
  seen->snapshot_for = std::move(receivers);
}

void RaftOracle::CheckLogKept(Micros local, NodeId leader, const raft::Status& status,
                              const Seen& before) {
  if (status.first_index == before.first_index) return;
  for (const raft::FollowerStatus& follower : status.followers) {
    // What the leader knew before this step. It may have heard more in it after it dropped entries:
    // for example, that the follower is back, or has lost its log.
    const auto known = std::find_if(before.followers.begin(), before.followers.end(),
                                    [&](const auto& one) { return one.node == follower.node; });
    if (known == before.followers.end() || follower.match < known->match) continue;
    const bool answers = local < known->last_heard + raft::kLeasePromise;
    const bool snapshotting = known->snapshotting || follower.snapshotting;
    if (!answers || snapshotting || follower.state_lost) continue;
    if (follower.match + 1 < status.first_index) {
      Violate("snapshot", absl::StrCat("node ", leader.value, " drops its log before ",
                                       status.first_index.value, ", and node ", follower.node.value,
                                       ", which answers, has it up to ", follower.match.value));
    }
  }
}

void RaftOracle::CheckLeader(NodeId node, const Master& master, const raft::Status& status) {
  if (!leaders_.try_emplace(status.term, node).second) return;
  // Leader completeness (Raft paper, 5.4.3): the leader holds everything that leaders of earlier
  // terms have committed. Entries of later terms do not count. A vote may arrive so late that a
  // later term already has a leader, which has committed more. The late leader then cannot commit
  // anything.
  uint64_t last = history_->last();
  while (last > 0 && history_->at(last).committed_in >= status.term) --last;
  if (status.last_index.value < last) {
    Violate(
        "leader-completeness",
        absl::StrCat("node ", node.value, " leads term ", status.term.value, " with entries to ",
                     status.last_index.value, ", but ", last, " was committed before"));
  }
  for (uint64_t index = last; index > 0 && index + 16 > last; --index) {
    const raft::Entry* entry = master.entry(raft::LogIndex(index));
    if (entry != nullptr && entry->term != history_->at(index).term) {
      Violate("leader-completeness",
              absl::StrCat("node ", node.value, " leads term ", status.term.value,
                           " with an entry of term ", entry->term.value, " at ", index,
                           ", committed there is one of term ", history_->at(index).term.value));
    }
  }
}

void RaftOracle::CheckCommitted(NodeId node, const Master& master, const raft::Status& status,
                                const Seen& before) {
  for (raft::LogIndex index = before.commit + 1; index <= status.commit; ++index) {
    const raft::Entry* entry = master.entry(index);
    if (entry == nullptr) {
      // A snapshot brought the state here, so the entries are not in the log. The hash of the state
      // covers them. Other nodes must have committed them before.
      if (index.value > history_->last()) {
        Violate("committed-entry", absl::StrCat("node ", node.value, " has committed index ",
                                                index.value, " without holding the entry"));
      }
      continue;
    }
    history_->Observe(node, status.term, *entry);
  }
}

}  // namespace jfs::sim
