#include "core/mirror/tablestore/reading/follower.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/mirror/tablestore/rows/fence_row.h"
#include "core/mirror/tablestore/rows/tables.h"

namespace jfs::mirror {

Follower::Follower(const FollowLimits& limits, const std::optional<FollowedTo>& from)
    : limits_(limits),
      anew_(!from.has_value()),
      done_(from.value_or(FollowedTo())),
      // A lease also ends while nobody reaches Tablestore.
      watch_(limits.lease, kNever.value),
      backoff_(limits.retry_first, limits.retry_longest) {}

FollowOutput Follower::Step(Micros now, std::span<const CallEnded> ended) {
  now_ = now;
  out_ = FollowOutput();
  for (const CallEnded& call : ended) Ended(call);
  if (!stopped()) Advance();
  return std::move(out_);
}

void Follower::Ended(const CallEnded& ended) {
  if (ended.token.value != token_ || purpose_ == Purpose::kNone || stopped()) return;
  const Purpose purpose = std::exchange(purpose_, Purpose::kNone);
  if (purpose == Purpose::kLook) return Looked(std::get<ots::Outcome>(ended.outcome));
  Read(std::get<ots::Outcome>(ended.outcome));
}

void Follower::Advance() {
  if (purpose_ != Purpose::kNone) return;
  if (!backoff_.Ready(now_)) {
    out_.next_deadline = backoff_.until();
    return;
  }
  // Looks go on while much is read. Otherwise the writer could seem to be gone.
  // But if a look takes longer than the interval, pages must still have their turn.
  if (now_ >= next_look_ && !(behind() && called_at_ == looked_at_)) {
    next_look_ = now_ + limits_.look_interval;
    return Send(Purpose::kLook, ots::GetRow(kJournalTable, FenceKey()));
  }
  if (behind()) return Send(Purpose::kRead, reader_->NextPage(fence_->last, limits_.page_rows));
  out_.next_deadline = next_look_;
}

void Follower::Send(Purpose purpose, ots::Request request) {
  purpose_ = purpose;
  called_at_ = now_;
  ots::CallOptions options;
  options.repeatable = true;
  options.deadline = limits_.call_deadline;
  out_.calls.push_back({CallToken(++token_), std::move(request), options});
}

void Follower::Stop(Phase phase, std::string problem) {
  phase_ = phase;
  problem_ = std::move(problem);
}

void Follower::Failed(std::string problem) {
  problem_ = std::move(problem);
  backoff_.Failed(now_);
}

void Follower::Looked(const ots::Outcome& outcome) {
  const absl::StatusOr<std::optional<ots::Row>> row = FenceRowOf(outcome);
  if (!row.ok()) {
    return Failed(Concat("cannot read the fence of the journal: ", ToStd(row.status().message())));
  }
  backoff_.Succeeded();
  if (!row->has_value()) {
    if (done_.last > 0) {
      return Stop(Phase::kUnfit,
                  "The journal is gone: Tablestore has no fence (table jfs_journal), "
                  "although this master has a state");
    }
    phase_ = Phase::kAbsent;
    problem_.clear();
    return;
  }
  const absl::StatusOr<Fence> fence = DecodeFence(**row);
  if (!fence.ok()) return Failed(std::string(ToStd(fence.status().message())));
  Saw(*fence);
}

void Follower::Saw(const Fence& fence) {
  if (!IsLog(fence)) {
    return Stop(Phase::kNoLog,
                fence.holder == 0
                    ? "namespace.ots.instance has the mirror of a cluster with another "
                      "namespace.backend.type"
                    : "a recovery from namespace.ots.instance has begun, and is not complete");
  }
  if (fence.last < done_.last || (fence.last == done_.last && fence.chain != done_.chain)) {
    return Stop(
        Phase::kUnfit,
        Concat("The journal of cluster ", fence.cluster, " ends at sequence ", fence.last,
               ", and is not that of this master's state, which goes to sequence ", done_.last,
               ". Check namespace.ots.instance. If Tablestore was rolled back, "
               "only the masters' disks have the later changes: keep them, and see 'After "
               "a rollback' in docs/operating/recover.md"));
  }
  if (fence_.has_value() && (fence_->copy != fence.copy || fence_->lineage != fence.lineage)) {
    return Stop(Phase::kTooOld, "the journal has begun anew");
  }
  if (!reader_.has_value() && fence.last > 0) {
    if (anew_) {
      reader_.emplace(fence.copy, fence.kept_after, std::nullopt, limits_.run_bytes);
    } else if (done_.last > fence.kept_after) {
      reader_.emplace(fence.copy, done_.last, done_.chain, limits_.run_bytes);
    } else {
      // A state that ends just there may be of the lineage before.
      return Stop(Phase::kTooOld, done_.last == 0 ? "this master has no state yet"
                                                  : "this master was away for too long");
    }
  }
  lease_ended_ = watch_.Saw(fence, called_at_, now_) || fence.vacant;
  fence_ = fence;
  looked_at_ = called_at_;
  problem_.clear();
  phase_ = lease_ended_ && !behind() ? Phase::kVacant : Phase::kFollowing;
}

void Follower::Read(const ots::Outcome& outcome) {
  if (outcome.kind != ots::Outcome::Kind::kDone) {
    return Failed(Concat("cannot read the journal: ", outcome.problem));
  }
  const absl::Status taken = reader_->Take(outcome.body, &out_.runs);
  if (absl::IsUnavailable(taken)) {
    return Failed(Concat("cannot read the journal: ", ToStd(taken.message())));
  }
  if (!out_.runs.empty()) done_ = {out_.runs.back().last, out_.runs.back().chain};
  backoff_.Succeeded();
  if (lease_ended_ && !behind()) phase_ = Phase::kVacant;
  // The writer deletes runs that are in the data table.
  if (!taken.ok()) Stop(Phase::kTooOld, std::string(ToStd(taken.message())));
}

}  // namespace jfs::mirror
