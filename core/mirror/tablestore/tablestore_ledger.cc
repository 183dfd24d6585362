#include "core/mirror/tablestore/tablestore_ledger.h"

#include <utility>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/concat.h"
#include "core/base/planted_bug.h"
#include "core/mirror/tablestore/rows/fence_row.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/ots/error.h"

namespace jfs::mirror {
namespace {

using Ending = Ledger::Result::Kind;

Ledger::Result ResultOfRead(const ots::Outcome& outcome) {
  const absl::StatusOr<std::optional<ots::Row>> row = FenceRowOf(outcome);
  if (!row.ok()) return {Ending::kFailed, MessageOf(row.status())};
  if (!row->has_value()) {
    const bool has_table = outcome.kind == ots::Outcome::Kind::kDone;
    return {Ending::kDone, Concat("this instance: table ", kJournalTable,
                                  has_table ? " has no fence" : " does not exist")};
  }
  absl::StatusOr<Fence> fence = DecodeFence(**row);
  if (fence.ok()) return {.fence = *std::move(fence)};
  return {.kind = Ending::kBroken,
          .problem = Concat("table ", kJournalTable, ": ", MessageOf(fence.status())),
          .too_new = absl::IsFailedPrecondition(fence.status())};
}

Ledger::Result ResultOfWrite(const ots::Outcome& outcome) {
  if (outcome.kind == ots::Outcome::Kind::kDone) return {};
  Ending kind = outcome.kind == ots::Outcome::Kind::kUnknown ? Ending::kUnknown : Ending::kFailed;
  if (ots::Is(outcome.error, ots::ErrorCode::kConditionCheckFail)) kind = Ending::kRefused;
  if (ots::Is(outcome.error, ots::ErrorCode::kRowOperationConflict) && kind == Ending::kFailed) {
    kind = Ending::kLocked;
  }
  return {kind, outcome.problem};
}

}  // namespace

Ledger::NextCall TablestoreLedger::Read() {
  reading_ = true;
  append_.reset();
  return {ots::GetRow(kJournalTable, FenceKey()), options_};
}

Ledger::NextCall TablestoreLedger::WriteRow(const ots::RowChange& change, bool once) {
  reading_ = false;
  append_.reset();
  ots::CallOptions options = options_;
  // The pause would end after the deadline.
  if (once) options.first_pause = options.longest_pause = 2 * options.deadline;
  return {ots::WriteRow(kJournalTable, change), options};
}

Ledger::NextCall TablestoreLedger::Write(const FenceChange& change) {
  using Change = FenceChange::Kind;
  ots::RowChange fence =
      change.kind == Change::kCreate ? CreateFence(change.after) : ChangeFence(change.after);
  if (change.kind == Change::kSeal && bugs_.Has(PlantedBug::kA08SealUnconditional)) {
    fence.condition = {};
  }
  // A second attempt could hide a conflict, and seal right after a lock that has kept a living
  // writer away.
  if (!change.part.has_value()) return WriteRow(fence, /*once=*/change.kind == Change::kSeal);
  // The row has no condition of its own, so it may replace a part of an unfinished run. The fence's
  // condition ensures that this writer may write here.
  reading_ = false;
  append_.emplace(
      atomic_writes_,
      std::vector<ots::RowChange>{std::move(fence), {.row = EncodeJournalRow(*change.part)}},
      options_.deadline);
  return {*append_->Start(), append_->options()};
}

Ledger::Step TablestoreLedger::CheckLock(const Fence& fence) {
  return WriteRow(ProbeFence(fence), /*once=*/true);
}

Ledger::Step TablestoreLedger::Continue(Micros, const StoreOutcome& outcome) {
  const auto& answer = std::get<ots::Outcome>(outcome);
  if (append_.has_value()) return ContinueAppend(answer);
  return reading_ ? ResultOfRead(answer) : ResultOfWrite(answer);
}

Ledger::Step TablestoreLedger::ContinueAppend(const ots::Outcome& outcome) {
  if (std::optional<ots::Request> next = append_->Ended(outcome)) {
    return NextCall{*std::move(next), append_->options()};
  }
  if (append_->torn()) {
    return Result{
        Ending::kBroken,
        Concat("Tablestore has written only some rows of an atomic batch. So this instance "
               "cannot hold a mirror, and the mirror in it may be corrupt: ",
               append_->problem(), ". Use another instance.")};
  }
  switch (*append_->result()) {
    case GuardedWrite::Result::kDone:
      return Result{};
    case GuardedWrite::Result::kRefused:
      return Result{Ending::kRefused, append_->problem()};
    case GuardedWrite::Result::kUnknown:
      return Result{Ending::kUnknown, append_->problem()};
    case GuardedWrite::Result::kFailed:
      break;
  }
  return Result{Ending::kFailed, append_->problem()};
}

}  // namespace jfs::mirror
