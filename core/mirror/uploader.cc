#include "core/mirror/uploader.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/mirror/backfiller.h"
#include "core/mirror/fence_acquirer.h"
#include "core/mirror/journal_trimmer.h"
#include "core/mirror/journal_writer.h"
#include "core/mirror/old_copies.h"
#include "core/mirror/table_writer.h"
#include "core/mirror/take_over.h"
#include "core/mirror/tombstones.h"
#include "core/mirror/upload_io.h"

namespace jfs::mirror {

// Routes responses to the parts, and the results of one part to the others.
class Uploader::Impl {
 public:
  Impl(const UploadLimits& limits, Writer writer, PlantedBugs bugs);
  UploadOutput Step(Micros now, OutboxEnd end, StateReader* state,
                    std::span<const CallEnded> ended);
  UploadStatus status() const;
  void GiveUp() { journal_.GiveUp(); }

 private:
  void Advance();
  void Route(const PendingCall& call, const ots::Outcome& outcome);
  void RouteFenceRead(const ots::Outcome& outcome, Micros sent_at);
  // These do nothing without a value.
  void OnAcquired(std::optional<AcquiredFence> acquired);
  void OnCommitted(const std::optional<JournalWriter::Commit>& commit);

  UploadIo io_;
  Backoff fence_backoff_;
  JournalWriter journal_;
  TableWriter table_;
  JournalTrimmer trimmer_;
  TombstoneSweep tombstones_;
  Backfiller backfiller_;
  OldCopies old_copies_;
  FenceAcquirer acquirer_;
};

Uploader::Impl::Impl(const UploadLimits& limits, Writer writer, PlantedBugs bugs)
    : io_(limits.call_deadline),
      fence_backoff_(limits.retry_first, std::min(limits.retry_longest, limits.touch_interval)),
      journal_(limits, writer, bugs, &fence_backoff_, &io_),
      table_(limits, bugs, &io_),
      trimmer_(limits, writer.lease.has_value(), bugs, &io_),
      tombstones_(limits, bugs, &io_),
      backfiller_(limits, writer.lineage, bugs, &io_),
      old_copies_(limits, bugs, &io_),
      acquirer_(limits, std::move(writer), bugs, &fence_backoff_, &io_) {
  CHECK_GE(limits.apply_rows, 1u);
  CHECK_LE(limits.apply_rows, ots::kMaxBatchWriteRows);
  CHECK_LE(limits.part_bytes, ots::kMaxAttributeBytes);
  CHECK_GE(limits.apply_calls, 1u);
  CHECK_GE(limits.backfill_calls, 1u);
  CHECK_GE(limits.backfill_rows_per_second, 1u);
}

UploadOutput Uploader::Impl::Step(Micros now, OutboxEnd end, StateReader* state,
                                  std::span<const CallEnded> ended) {
  io_.BeginStep(now, end, state);
  for (const CallEnded& response : ended) {
    const std::optional<PendingCall> call = io_.TakeCall(response.token);
    // Only the end of a call about the fence stops the uploader, so no transaction is left open.
    if (call.has_value() && !io_.stopped()) Route(*call, response.outcome);
  }
  if (!io_.stopped() && io_.state_ok()) Advance();
  return io_.EndStep();
}

UploadStatus Uploader::Impl::status() const {
  UploadStatus status = io_.status();
  if (io_.stopped()) return status;
  status.phase = journal_.holds_fence() ? UploadPhase::kRunning : acquirer_.phase();
  if (journal_.holds_fence()) status.renewed_at = journal_.renewed_at();
  return status;
}

void Uploader::Impl::Advance() {
  if (!journal_.holds_fence()) return acquirer_.Advance();
  const Fence& fence = journal_.fence();
  if (!trimmer_.blocks_appends()) {
    journal_.Advance({.applied = table_.applied(),
                      .filling = backfiller_.NextFilling(fence),
                      .expired = trimmer_.expired(),
                      .verify_fence = table_.suspects_corruption()});
  }
  // If not, the next heartbeat will show whether this writer still holds the fence.
  const bool confirmed = journal_.Confirmed();
  table_.Advance(fence, confirmed);
  trimmer_.Advance(fence);
  if (confirmed) {
    tombstones_.Advance(fence);
    backfiller_.Advance(fence);
    old_copies_.Advance(fence);
  }
  journal_.ReportProgress();
}

void Uploader::Impl::Route(const PendingCall& call, const ots::Outcome& outcome) {
  switch (call.purpose) {
    case CallPurpose::kPrepare:
      return acquirer_.OnPreparationStep(outcome);
    case CallPurpose::kReadFence:
      return RouteFenceRead(outcome, call.sent_at);
    case CallPurpose::kTakeFence:
      return OnAcquired(acquirer_.OnWritten(outcome, call.sent_at));
    case CallPurpose::kWriteFence:
      return OnCommitted(journal_.OnWritten(outcome, call.sent_at));
    case CallPurpose::kApply:
      return table_.OnWritten(call, outcome);
    case CallPurpose::kReadJournal:
      return table_.OnJournalRead(journal_.fence(), outcome);
    case CallPurpose::kTrim:
      return trimmer_.OnResponse(outcome, acquirer_.atomic_writes());
    case CallPurpose::kTombstones:
      return tombstones_.OnResponse(outcome);
    case CallPurpose::kBackfill:
      return backfiller_.OnWritten(call, outcome);
    case CallPurpose::kOldCopies:
      return old_copies_.OnResponse(outcome);
  }
}

void Uploader::Impl::RouteFenceRead(const ots::Outcome& outcome, Micros sent_at) {
  const absl::StatusOr<std::optional<ots::Row>> row = FenceRowOf(outcome);
  if (!row.ok()) {
    fence_backoff_.Failed(io_.now());
    return io_.Failed("cannot read the mirror's fence", ToStd(row.status().message()));
  }
  std::optional<Fence> fence;
  if (row->has_value()) {
    absl::StatusOr<Fence> decoded = DecodeFence(**row);
    if (!decoded.ok()) {
      return io_.Refuse(
          Concat("It is not known which cluster has the mirror: ",
                 ToStd(decoded.status().message()), ". ", WaysOut(acquirer_.StillClaims())),
          Event::Severity::kError);
    }
    fence = *std::move(decoded);
  }
  io_.Succeeded();
  if (journal_.holds_fence()) OnCommitted(journal_.OnRead(fence, sent_at));
  // The read that shows the loss of the fence also serves to acquire it again.
  if (!journal_.holds_fence()) OnAcquired(acquirer_.OnRead(fence, sent_at));
}

void Uploader::Impl::OnAcquired(std::optional<AcquiredFence> acquired) {
  if (!acquired.has_value()) return;
  // Requests from an earlier time with the fence may still arrive. They do no harm: their changes
  // are in the journal, and the data table does not replace a row by an older one.
  io_.AbandonCalls();
  journal_.Start(*std::move(acquired), acquirer_.atomic_writes());
  table_.Start(journal_.fence());
  trimmer_.Start();
  tombstones_.Start();
  backfiller_.Start(journal_.fence());
  old_copies_.Start();
}

void Uploader::Impl::OnCommitted(const std::optional<JournalWriter::Commit>& commit) {
  if (!commit.has_value()) return;
  const Fence& fence = journal_.fence();
  if (const std::optional<uint64_t> sequence = backfiller_.OnFenceChanged(fence)) {
    table_.OnBackfilled(*sequence);
    old_copies_.OnBackfilled();
  }
  if (commit->run.has_value()) {
    table_.OnAppended(fence, *commit->run);
    trimmer_.OnAppendedAfter(commit->run->first - 1);
  }
  table_.OnFenceConfirmed(commit->confirmed_at);
}

Uploader::Uploader(UploadLimits limits, Writer writer, PlantedBugs bugs)
    : impl_(std::make_unique<Impl>(limits, std::move(writer), bugs)) {}
Uploader::~Uploader() = default;

UploadOutput Uploader::Step(Micros now, OutboxEnd end, StateReader* state,
                            std::span<const CallEnded> ended) {
  return impl_->Step(now, end, state, ended);
}

UploadStatus Uploader::status() const { return impl_->status(); }
void Uploader::GiveUp() { impl_->GiveUp(); }

}  // namespace jfs::mirror
