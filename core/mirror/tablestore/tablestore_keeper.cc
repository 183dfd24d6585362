#include "core/mirror/tablestore/tablestore_keeper.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "core/base/check.h"
#include "core/base/concat.h"

namespace jfs::mirror {

TablestoreKeeper::TablestoreKeeper(const UploadLimits& limits, const Writer& writer,
                                   PlantedBugs bugs, UploadIo* io)
    : limits_(limits),
      writer_(writer),
      io_(io),
      ledger_({.repeatable = true, .deadline = limits.call_deadline}, bugs),
      table_(limits, bugs, io),
      trimmer_(limits, writer.lease.has_value(), io),
      tombstones_(limits, bugs, io),
      backfiller_(limits, writer.lineage, io),
      old_copies_(limits, io) {
  CHECK_GE(limits.apply_rows, 1u);
  CHECK_LE(limits.apply_rows, ots::kMaxBatchWriteRows);
  CHECK_LE(limits.part_bytes, ots::kMaxAttributeBytes);
  CHECK_GE(limits.apply_calls, 1u);
  CHECK_GE(limits.backfill_calls, 1u);
  CHECK_GE(limits.backfill_rows_per_second, 1u);
}

void TablestoreKeeper::Prepare(uint64_t copy, bool may_create) {
  preparation_.emplace(copy, may_create, Concat("trial of ", writer_.cluster),
                       writer_.term << 16 | (++preparations_ & 0xffff));
  SendPreparationStep(preparation_->Start());
}

void TablestoreKeeper::SendPreparationStep(std::optional<ots::Request> request) {
  if (!request.has_value()) return;
  io_->Send(CallPurpose::kPrepare, *std::move(request),
            {.repeatable = preparation_->repeatable(), .deadline = limits_.call_deadline});
}

std::optional<Keeper::Prepared> TablestoreKeeper::AdvancePreparation() {
  if (!preparation_->result().has_value()) return std::nullopt;
  ledger_.set_atomic_writes(preparation_->how());
  switch (*preparation_->result()) {
    case Preparation::Result::kReady:
      return Prepared{};
    case Preparation::Result::kRefused:
      return Prepared{Prepared::Kind::kRefused, preparation_->problem()};
    case Preparation::Result::kFailed:
      break;
  }
  return Prepared{Prepared::Kind::kFailed, preparation_->problem()};
}

// Requests from an earlier time with the fence may still arrive. They do no harm: their changes are
// in the journal, and the data table does not replace a row by an older one.
void TablestoreKeeper::Start(const Fence& fence) {
  table_.Start(fence);
  trimmer_.Start(fence);
  tombstones_.Start();
  backfiller_.Start(fence);
  old_copies_.Start();
}

Keeper::Wishes TablestoreKeeper::wishes(const Fence& fence) const {
  return {.wait = trimmer_.blocks_appends(),
          .news = table_.applied().last > fence.checkpoint ||
                  backfiller_.NextFilling(fence) != fence.filling,
          .verify = table_.suspects_corruption()};
}

void TablestoreKeeper::Record(const Fence& fence, Fence* next) const {
  const RunEnd applied = table_.applied();
  CHECK_GE(applied.last, fence.checkpoint);
  next->filling = backfiller_.NextFilling(fence);
  next->checkpoint = applied.last;
  next->checkpoint_chain = applied.chain;
  if (writer_.lease.has_value()) {
    next->kept_after = std::max(fence.kept_after, std::min(trimmer_.expired(), applied.last));
  }
}

void TablestoreKeeper::Advance(const Fence& fence, bool confirmed) {
  table_.Advance(fence, confirmed);
  trimmer_.Advance(fence);
  // The next heartbeat will show whether this writer still holds the fence.
  if (!confirmed) return;
  tombstones_.Advance(fence);
  backfiller_.Advance(fence);
  old_copies_.Advance(fence);
}

void TablestoreKeeper::OnCommitted(const Fence& fence, const Commit& commit) {
  if (const std::optional<uint64_t> sequence = backfiller_.OnFenceChanged(fence)) {
    table_.OnBackfilled(*sequence);
    old_copies_.OnBackfilled();
  }
  if (commit.run.has_value()) {
    table_.OnAppended(fence, *commit.run);
    trimmer_.OnAppendedAfter(commit.run->first - 1);
  }
  table_.OnFenceConfirmed(commit.confirmed_at);
}

void TablestoreKeeper::OnResponse(const Fence& fence, const PendingCall& call,
                                  const StoreOutcome& outcome) {
  const auto& answer = std::get<ots::Outcome>(outcome);
  switch (call.purpose) {
    case CallPurpose::kPrepare:
      return SendPreparationStep(preparation_->Ended(answer));
    case CallPurpose::kApply:
      return table_.OnWritten(call, answer);
    case CallPurpose::kReadJournal:
      return table_.OnJournalRead(fence, answer);
    case CallPurpose::kTrim:
      return trimmer_.OnResponse(answer, ledger_.atomic_writes());
    case CallPurpose::kTombstones:
      return tombstones_.OnResponse(answer);
    case CallPurpose::kBackfill:
      return backfiller_.OnWritten(call, answer);
    case CallPurpose::kOldCopies:
      return old_copies_.OnResponse(answer);
    default:
      CHECK(false) << "no part has made such a call";
  }
}

}  // namespace jfs::mirror
