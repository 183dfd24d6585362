#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/raft/codec.h"
#include "core/raft/impl.h"

// Decides whose disks count, and how a disk that has lost its promises counts again.
// docs/internals/decisions/0006-admission.md explains why this is safe.
namespace jfs::raft {

bool Raft::Impl::CountsNow(const Member& member) const {
  if (!hard_.membership.Contains(member)) return false;
  // The log may have an admission that is not committed here, but is for others. It replaces the
  // node's old disk, which can no longer count. The new disk counts only once this node knows of
  // the commit.
  for (const PendingAdmission& pending : pending_admissions_) {
    // The record has it already, or it is one of an earlier cluster.
    if (pending.index <= hard_.membership.as_of) continue;
    const Member& admitted = pending.admission.member;
    if (admitted.node == member.node && admitted != member) return false;
  }
  return true;
}

bool Raft::Impl::Counts(const Progress& progress) const {
  return progress.session() == 0 && CountsNow(progress.member());
}

bool Raft::Impl::AcceptIdentity(Progress& progress, const Member& from, uint64_t session,
                                uint64_t round) {
  if (from == progress.member()) {
    if (session == progress.session()) return true;
    if (session == 0) {
      // The follower sent this answer before it lost data, or after it was admitted again.
      if (!progress.admission_committed) {
        // An entry of an earlier leader may have admitted it. This leader cannot tell, so it
        // proposes an admission of its own. Otherwise the node would never count again.
        MaybeProposeAdmission(progress);
        return false;
      }
      progress.SetSession(0);
      return true;
    }
    if (session == progress.asked_session()) {
      // The follower sent this answer before it learned of its admission. A later answer has
      // overtaken it.
      progress.SetSession(session);
      return true;
    }
  }
  // Another disk of the same node answers, or another run that asks. Messages of the disk before
  // may still be under way long after it is gone. If each were believed, the two would replace each
  // other again and again, with an admission each time. So the new one has to wait until the
  // present one is silent.
  if (now_ < progress.last_heard + config_.election_timeout) return false;
  // The present one may be silent for other reasons, such as a pause. Whatever comes from before it
  // answers an older heartbeat. An admission of a disk that is gone would take the node out of the
  // cluster, perhaps for good: if that entry is not committed, no candidate can count the node.
  if (round <= progress.newest_round) return false;
  progress.Replace(from, session, log_.last_index() + 1);
  return true;
}

void Raft::Impl::MaybeProposeAdmission(Progress& progress) {
  if (progress.session() == 0 || lead_->transfer_to != NodeId{}) return;
  if (progress.admission_index != LogIndex{}) {
    // Wait while the admission is under way, or has not reached the follower. A follower that got
    // it inside a snapshot cannot see it, and goes on asking. Then propose another one after an
    // election timeout.
    if (!progress.admission_committed || progress.match() < progress.admission_index) return;
    if (now_ < progress.admission_proposed_at + config_.election_timeout) return;
  }
  const Admission admission = {.member = progress.member(), .session = progress.session()};
  const LogIndex index = log_.last_index() + 1;
  Append({.term = term(),
          .index = index,
          .kind = EntryKind::kAdmit,
          .payload = SharedBytes(EncodeAdmission(admission))});
  progress.admission_index = index;
  progress.admission_proposed_at = now_;
  progress.admission_committed = false;
}

void Raft::Impl::AdmissionCommitted(LogIndex index, const Admission& admission) {
  const Member& admitted = admission.member;
  if (index > hard_.membership.as_of) {
    for (Member& member : hard_.membership.members) {
      if (member.node == admitted.node) member.incarnation = admitted.incarnation;
    }
    hard_.membership.as_of = index;
    hard_.membership.as_of_term = log_.term(index);
    hard_dirty_ = true;
  }
  if (admitted == self() && hard_.recovering && admission.session == session_) {
    admitted_at_ = index;
  }
  if (lead_) {
    const auto found = lead_->followers.find(admitted.node);
    if (found != lead_->followers.end()) {
      Progress& progress = found->second;
      if (progress.member() == admitted && progress.asked_session() == admission.session) {
        progress.admission_committed = true;
      }
    }
  }
  if (!hard_.membership.Contains(self()) && !hard_.recovering) {
    // Another disk took this node's place. Votes and acknowledgements of this one no longer count.
    hard_.recovering = true;
    BecomeFollower(term(), role_ == Role::kLeader ? NodeId{} : leader_, LeadershipEnd::kReplaced);
  }
}

void Raft::Impl::MaybeLeaveRecovering() {
  if (!hard_.recovering || admitted_at_ == LogIndex{}) return;
  if (durability_.durable_index() < admitted_at_) return;
  if (!hard_.membership.Contains(self())) return;
  // This disk may have voted in this term and lost the vote. But the term's leader is known, so no
  // other candidate can still win. Recording the leader as the vote is therefore safe.
  if (leader_ == NodeId{}) return;
  if (hard_.voted_for == NodeId{}) hard_.voted_for = leader_;
  hard_.recovering = false;
  hard_dirty_ = true;
  admitted_at_ = LogIndex{};
  ResetElectionTimer();
}

}  // namespace jfs::raft
