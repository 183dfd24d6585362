#include "core/mirror/fence_acquirer.h"

#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "core/mirror/position.h"
#include "core/outbox/outbox_row.h"

namespace jfs::mirror {

FenceAcquirer::FenceAcquirer(const Terms& terms, Writer writer, PlantedBugs bugs, Keeper* keeper,
                             Backoff* backoff, UploadIo* io)
    : terms_(terms),
      writer_(std::move(writer)),
      bugs_(bugs),
      keeper_(keeper),
      backoff_(backoff),
      io_(io) {}

void FenceAcquirer::Advance() {
  if (preparing_) {
    const std::optional<Keeper::Prepared> prepared = keeper_->AdvancePreparation();
    if (!prepared.has_value()) return;
    OnPrepared(*prepared);
  }
  if (io_->FenceBusy() || !io_->Due(backoff_->until())) return;
  io_->Send(CallPurpose::kReadFence, keeper_->ledger().Read());
}

std::optional<AcquiredFence> FenceAcquirer::OnRead(const std::optional<Fence>& fence,
                                                   Micros sent_at) {
  if (taking_.has_value() && fence == taking_->after) return Acquired(sent_at);
  const std::optional<TakeOver> take = Decide(fence);
  if (!take.has_value()) return std::nullopt;
  if (!taking_.has_value() || decided_ != take->after) {
    decided_ = take->after;
    taking_since_ = io_->now();
    taking_ = {fence.has_value() ? FenceChange::Kind::kTake : FenceChange::Kind::kCreate, decided_};
    keeper_->ledger().Stamp(fence.value_or(Fence()), io_->wall(), &*taking_);
  }
  if (bugs_.Has(PlantedBug::kJ03FenceNotTaken) && fence.has_value() && IsLog(*fence)) {
    --taking_->after.revision;
    return Acquired(io_->now());
  }
  io_->Send(CallPurpose::kTakeFence, keeper_->ledger().Write(*taking_));
  return std::nullopt;
}

std::optional<TakeOver> FenceAcquirer::Decide(const std::optional<Fence>& fence) {
  const auto refuse = [this](const std::string& problem, Event::Severity severity) {
    io_->Refuse(problem, severity);
    return std::nullopt;
  };
  io_->status().fence_read = true;
  if (IsLeased(fence)) {
    return refuse(Concat("another master has the fence: ", FormatFence(*fence)),
                  Event::Severity::kInfo);
  }
  if (fence.has_value() && fence->cluster == writer_.cluster && fence->lineage == writer_.lineage) {
    // The fence is not read again in this term, and the state may pass its sequence meanwhile. So
    // the sequence is only for a writer whose outbox need not reach it.
    const bool ahead = fence->last > io_->outbox_end().last;
    if (fence->term > writer_.term || (ahead && !writer_.claim_only && !writer_.backfill)) {
      io_->status().found_ahead = kMaxSequence;
    } else if (ahead) {
      io_->status().found_ahead = fence->last;
    }
  }
  OwnHistory own;
  if (fence.has_value() && !writer_.claim_only) {
    // A recovery continues the copy from before a backfill.
    const Fence read = StillClaims() ? ContinuedCopy(writer_, *fence) : *fence;
    own = ReadOwnHistory(read.last);
  }
  if (!io_->state_ok()) return std::nullopt;
  TakeOver take = CheckFence(terms_, writer_, fence, io_->outbox_end(), own, StillClaims());
  const bool replaces_lost = take.begins_copy && fence && WouldReplaceLostChanges(*fence, own);
  if (replaces_lost) {
    take = {.problem = Concat("The backfill cannot begin: the mirror (", FormatFence(*fence),
                              ") has mutations that this store lacks, so the masters' disks were "
                              "rolled back. See 'After a rollback' in docs/operating/recover.md.")};
  }
  if (take.kind == TakeOver::Kind::kRefused) {
    if (fence.has_value()) NoteRival(*fence, replaces_lost || own.DiffersFrom(*fence));
    return refuse(take.problem, Event::Severity::kError);
  }
  if (take.kind == TakeOver::Kind::kSuperseded) return refuse(take.problem, Event::Severity::kInfo);
  if (take.kind == TakeOver::Kind::kClaimed) io_->ReportFence(*fence);
  if (take.kind == TakeOver::Kind::kClaimed || writer_.look_only) {
    io_->ReportAdmitted();
    io_->Finish();
    return std::nullopt;
  }
  if (writer_.backfill.has_value() && take.begins_copy) {
    const bool whole = ReadOwnHistory(writer_.backfill->begins - 1).chain.has_value();
    if (!io_->state_ok()) return std::nullopt;
    if (!whole) {
      return refuse(Concat("The backfill that began at sequence ", writer_.backfill->begins,
                           " is gone from ", terms_.store,
                           ", and cannot go on. Begin another one with 'nameraft mirror rebuild'."),
                    Event::Severity::kError);
    }
  }
  // Claiming a mirror changes only the fence, so the store needs no preparation.
  if (!writer_.claim_only && prepared_copy_ != take.after.copy) {
    phase_ = UploadPhase::kPreparing;
    preparing_ = true;
    prepared_copy_ = take.after.copy;
    unfit_.reset();
    keeper_->Prepare(take.after.copy, take.begins_copy);
    return std::nullopt;
  }
  if (unfit_.has_value()) return refuse(*unfit_, Event::Severity::kError);
  return take;
}

void FenceAcquirer::NoteRival(const Fence& fence, bool diverged) {
  UploadStatus& status = io_->status();
  const bool own = fence.cluster == writer_.cluster;
  if (!own || diverged) status.rival_lineage = fence.lineage;
  if (fence.state == FenceState::kSealed) status.rival_lineage = fence.lineage + 1;
  if (own && diverged && fence.lineage == writer_.lineage && fence.state == FenceState::kOpen)
    status.found_ahead = kMaxSequence;
}

bool FenceAcquirer::IsLeased(const std::optional<Fence>& fence) const {
  if (!writer_.lease.has_value() || !fence.has_value()) return false;
  if (admitted_) return true;
  if (writer_.claim.has_value()) return fence->state == FenceState::kOpen;
  return fence->revision != writer_.lease->revision;
}

OwnHistory FenceAcquirer::ReadOwnHistory(uint64_t sequence) {
  const OutboxEnd end = io_->outbox_end();
  if (sequence == end.last) return {.chain = end.chain};
  std::vector<std::string> rows;
  outbox::OutboxRow row;
  if (sequence > end.last || !io_->CheckState(io_->state().ReadOutbox(sequence + 1, 1, &rows)) ||
      rows.empty() || !outbox::DecodeOutboxRow(rows.front(), &row)) {
    return {};
  }
  if (row.first == sequence + 1) return {.chain = row.previous_chain};
  return {.within_row = row.first <= sequence};
}

bool FenceAcquirer::WouldReplaceLostChanges(const Fence& fence, const OwnHistory& own) const {
  if (!writer_.backfill || fence.cluster != writer_.cluster || fence.lineage != writer_.lineage)
    return false;
  // The copy that a backfill replaces ends before it.
  if (!writer_.look_only)
    return fence.last >= writer_.backfill->begins && writer_.backfill->replaces != fence.cluster;
  // The outbox has overflowed before its backfill had reached the store.
  if (fence.begins != writer_.outbox_begins && fence.last < writer_.outbox_begins) return false;
  return fence.last > io_->outbox_end().last || own.DiffersFrom(fence);
}

std::optional<AcquiredFence> FenceAcquirer::OnWritten(const Ledger::Result& result,
                                                      Micros sent_at) {
  if (result.kind == Ledger::Result::Kind::kDone) {
    io_->Succeeded();
    return Acquired(sent_at);
  }
  // The next read of the fence shows what has happened.
  if (result.kind != Ledger::Result::Kind::kRefused) {
    backoff_->Failed(io_->now());
    io_->Failed("cannot take the mirror's fence", result.problem);
  }
  return std::nullopt;
}

std::optional<AcquiredFence> FenceAcquirer::Acquired(Micros confirmed_at) {
  Fence fence = std::exchange(taking_, std::nullopt)->after;
  phase_ = UploadPhase::kTakingOver;  // should the fence be lost
  backoff_->Succeeded();
  if (!std::exchange(admitted_, true)) io_->ReportAdmitted();
  io_->ReportFence(fence);
  io_->Log(Event::Severity::kInfo, Concat("acquired the fence: ", FormatFence(fence)));
  if (writer_.claim_only) {
    io_->Finish();
    return std::nullopt;
  }
  return AcquiredFence{
      .fence = std::move(fence), .confirmed_at = confirmed_at, .renewed_at = taking_since_};
}

void FenceAcquirer::OnPrepared(const Keeper::Prepared& prepared) {
  preparing_ = false;
  switch (prepared.kind) {
    case Keeper::Prepared::Kind::kReady:
      io_->Succeeded();
      backoff_->Succeeded();
      phase_ = UploadPhase::kTakingOver;
      break;
    case Keeper::Prepared::Kind::kFailed:
      prepared_copy_ = 0;
      backoff_->Failed(io_->now());
      io_->Failed(Concat("cannot check ", terms_.here), prepared.problem);
      break;
    case Keeper::Prepared::Kind::kRefused:
      // Perhaps a newer leader has begun another copy, and has deleted this one.
      unfit_ = prepared.problem;
      phase_ = UploadPhase::kTakingOver;
      break;
  }
}

}  // namespace jfs::mirror
