#include "core/mirror/tablestore/writing/journal_trimmer.h"

#include <algorithm>

#include "core/base/concat.h"
#include "core/mirror/tablestore/rows/tables.h"

namespace jfs::mirror {
namespace {

// The pause between searches for journal rows to delete. The journal is short anyway.
constexpr Duration kTrimPause = 5 * kSecond;
// The longest time that a deletion may delay an append.
constexpr Duration kDeletionDeadline = 2 * kSecond;

}  // namespace

JournalTrimmer::JournalTrimmer(const UploadLimits& limits, bool leased, UploadIo* io)
    : limits_(limits),
      leased_(leased),
      io_(io),
      backoff_(limits.retry_first, limits.retry_longest) {}

Duration JournalTrimmer::retention() const {
  constexpr Duration kCentury = Duration{36'500} * 24 * 3600 * kSecond;
  return io_->expiry_paused() ? kCentury : std::max(limits_.keep_runs, io_->least_retention());
}

void JournalTrimmer::Start(const Fence& fence) {
  if (retention() != 0) survey_.emplace(fence, retention(), limits_.oldest_call);
  deletion_.reset();
  deleting_ = false;
  trimmed_to_ = 0;
}

void JournalTrimmer::OnAppendedAfter(uint64_t sequence) {
  // Once a second is often enough.
  if (retention() != 0 && (retained_.empty() || retained_.back().first + kSecond <= io_->now())) {
    retained_.emplace_back(io_->now(), sequence);
  }
}

uint64_t JournalTrimmer::Limit(const Fence& fence) {
  if (retention() == 0) return fence.checkpoint;
  while (!retained_.empty() && retained_.front().first + retention() <= io_->now()) {
    expired_ = std::max(expired_, retained_.front().second);
    retained_.pop_front();
  }
  // Without a lease, the runs are only kept for people who ask about the past.
  if (!leased_) return std::min(expired_, fence.checkpoint);
  // The fence says first which runs go. A deletion may leave gaps, and no master must begin there.
  return std::min(fence.kept_after, fence.checkpoint);
}

void JournalTrimmer::Advance(const Fence& fence) {
  if (deletion_.has_value() && !io_->FenceBusy()) {
    io_->Send(CallPurpose::kTrim, *std::exchange(deletion_, std::nullopt),
              {.repeatable = true, .deadline = std::min(limits_.call_deadline, kDeletionDeadline)});
    deleting_ = true;
  }
  const uint64_t limit = Limit(fence);
  const bool trimmed = trimmed_to_ >= limit;
  const bool surveyed = !survey_.has_value() || survey_->done();
  if ((trimmed && surveyed) || deletion_.has_value()) return;
  if (io_->InFlight(CallPurpose::kTrim) > 0 || !io_->Due(backoff_.until())) return;
  // Deletions come first, so that even a short term makes the journal shorter.
  surveying_ = trimmed;
  if (surveying_) return io_->Send(CallPurpose::kTrim, survey_->Next());
  trimming_to_ = limit;
  // A checkpoint is the end of a run. This range also has parts of runs that a writer did not
  // finish because it lost the fence.
  io_->Send(CallPurpose::kTrim,
            page_.Start(JournalKey(fence.copy, 0, 0), JournalKey(fence.copy, trimming_to_ + 1, 0)));
}

void JournalTrimmer::OnSurveyed(const ots::Outcome& outcome) {
  if (const absl::Status status = survey_->Ended(outcome, io_->wall()); !status.ok()) {
    backoff_.Failed(io_->now());
    return io_->Failed("cannot read the age of the mirror's journal", MessageOf(status));
  }
  io_->Succeeded();
  backoff_.Succeeded();
  expired_ = std::max(expired_, survey_->expired());
}

void JournalTrimmer::OnResponse(const ots::Outcome& outcome, AtomicWrites atomic_writes) {
  if (surveying_) return OnSurveyed(outcome);
  if (std::optional<ots::Request> next = page_.Ended(outcome)) {
    if (atomic_writes == AtomicWrites::kTransaction) {
      deletion_ = std::move(next);
      return;
    }
    return io_->Send(CallPurpose::kTrim, *std::move(next));
  }
  deleting_ = false;
  if (!page_.problem().empty()) {
    backoff_.Failed(io_->now());
    return io_->Failed("cannot delete old rows of the mirror's journal", page_.problem());
  }
  io_->Succeeded();
  backoff_.Succeeded();
  if (page_.more()) return;
  trimmed_to_ = trimming_to_;
  backoff_.Rest(io_->now(), kTrimPause);
}

}  // namespace jfs::mirror
