#include "core/mirror/tablestore/writing/old_copies.h"

#include <utility>

#include "core/base/concat.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/ots/error.h"

namespace jfs::mirror {

OldCopies::OldCopies(const UploadLimits& limits, UploadIo* io)
    : interval_(limits.tombstone_interval),
      io_(io),
      backoff_(limits.retry_first, limits.retry_longest) {}

void OldCopies::OnBackfilled() {
  backoff_.Succeeded();
  check_again_ = io_->InFlight(CallPurpose::kOldCopies) > 0;
}

void OldCopies::Advance(const Fence& fence) {
  if (io_->InFlight(CallPurpose::kOldCopies) > 0 || !io_->Due(backoff_.until())) return;
  keep_ = {fence.copy};
  if (fence.filling.has_value() && fence.filling->before.has_value()) {
    keep_.insert(fence.filling->before->copy);
  }
  newest_ = fence.revision;
  stage_ = Stage::kList;
  copies_.clear();
  problem_.clear();
  io_->Send(CallPurpose::kOldCopies, ots::ListTable());
}

void OldCopies::OnResponse(const ots::Outcome& outcome) {
  if (std::optional<ots::Request> next = Continue(outcome)) {
    return io_->Send(CallPurpose::kOldCopies, *std::move(next));
  }
  if (!problem_.empty()) {
    backoff_.Failed(io_->now());
    return io_->Failed("cannot delete a copy that the mirror had before", problem_);
  }
  io_->Succeeded();
  backoff_.Succeeded();
  // A table may be created late, by a leader that has lost the fence meanwhile.
  if (!std::exchange(check_again_, false)) backoff_.Rest(io_->now(), interval_);
}

std::optional<ots::Request> OldCopies::Continue(const ots::Outcome& outcome) {
  const bool done = outcome.kind == ots::Outcome::Kind::kDone;
  switch (stage_) {
    case Stage::kList: {
      if (!done) break;
      const absl::StatusOr<std::vector<std::string>> names = ots::ReadListTable(outcome.body);
      if (!names.ok()) {
        problem_ = MessageOf(names.status());
        return std::nullopt;
      }
      for (const std::string& name : *names) {
        const std::optional<uint64_t> copy = CopyOfTable(name);
        if (!copy.has_value() || *copy > newest_ || keep_.contains(*copy)) continue;
        copies_.push_back(*copy);
      }
      return Next();
    }
    case Stage::kTrim:
      if (std::optional<ots::Request> next = trim_.Ended(outcome)) return next;
      problem_ = trim_.problem();
      if (!problem_.empty()) return std::nullopt;
      if (trim_.more()) return Next();
      // The table goes last. As long as it is there, the rest is looked for again.
      stage_ = Stage::kDeleteTable;
      return ots::DeleteTable(DataTableOf(copies_.back()));
    case Stage::kDeleteTable:
      // An earlier attempt may have deleted it.
      if (!done && !ots::Is(outcome.error, ots::ErrorCode::kObjectNotExist)) break;
      copies_.pop_back();
      return Next();
  }
  problem_ = outcome.problem;
  return std::nullopt;
}

std::optional<ots::Request> OldCopies::Next() {
  if (copies_.empty()) return std::nullopt;
  stage_ = Stage::kTrim;
  return trim_.Start(JournalKey(copies_.back(), 0, 0), JournalKey(copies_.back() + 1, 0, 0));
}

}  // namespace jfs::mirror
