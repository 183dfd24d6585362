#include "core/mirror/bucket/target_search.h"

#include <algorithm>
#include <string>
#include <tuple>
#include <vector>

#include "absl/time/time.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/mirror/bucket/layout.h"
#include "core/mirror/bucket/slot.h"
#include "core/mirror/bucket/slot_reader.h"
#include "core/mirror/position.h"

namespace jfs::mirror {
namespace {

// The search looks for a sound slot among so many after a broken one.
constexpr uint64_t kMostSkippedSlots = 64;

// Returns whether the writers' clocks have shown a time in more than one period.
bool OccursTwice(WallMillis time, const SlotInfo& newest) {
  int periods = 0;
  WallMillis begin;
  for (const ClockJump& jump : newest.jumps) {
    periods += begin <= time && time <= jump.from ? 1 : 0;
    begin = jump.to;
  }
  return periods + (begin <= time ? 1 : 0) > 1;
}

}  // namespace

TargetSearch::TargetSearch(const Fence& newest, const RecoveryTarget& target)
    : newest_(newest),
      target_(target),
      high_(newest.revision + 1),
      probe_(newest.slot.floor.revision) {}

ObjectRequest TargetSearch::Next() const {
  return reads_run_ ? ReadObject(SlotName(high_)) : ReadSlotHeader(probe_);
}

bool TargetSearch::IsAfterTarget(uint64_t position, WallMillis time) const {
  return target_.position.has_value() ? position > *target_.position : time > *target_.time;
}

absl::Status TargetSearch::Narrow(absl::StatusOr<Fence> slot, WallMillis stored) {
  if (slot.ok() && target_.time.has_value() && newest_.slot.written != WallMillis() &&
      slot->slot.written > newest_.slot.written + kPlausibleGapMillis) {
    slot = absl::OutOfRangeError(
        "the mirror cannot locate that time, because a clock was wrong. Give --at a position");
  }
  if (!slot.ok()) {
    if (!skipped_.has_value()) skipped_.emplace(probe_, slot.status());
    if (++probe_ < std::min(high_, skipped_->first + kMostSkippedSlots)) return absl::OkStatus();
  }
  if (slot.ok() && !IsAfterTarget(PositionOf(slot->lineage, slot->last), TimeOfState(slot->slot))) {
    low_ = *std::move(slot);
    low_stored_ = stored;
  } else {
    std::tie(high_, broken_) = skipped_.value_or(std::pair(probe_, absl::OkStatus()));
  }
  skipped_.reset();
  if (!low_.has_value()) {
    JFS_RETURN_IF_ERROR(broken_);
    return absl::OutOfRangeError(Concat(
        "the mirror does not retain that moment. Its oldest position is ",
        PositionText(newest_.slot.floor.position), ", at ",
        // Rounded up, so that this text is a moment that it retains.
        absl::FormatTime("%Y-%m-%dT%H:%M:%SZ",
                         absl::FromUnixSeconds(
                             static_cast<int64_t>((newest_.slot.floor.changed.value + 999) / 1000)),
                         absl::UTCTimeZone())));
  }
  probe_ = low_->revision + (high_ - low_->revision) / 2;
  return absl::OkStatus();
}

// A search that a wrong time has misled ends where the clock was stepped.
absl::Status TargetSearch::CheckClocks(const Fence& next, WallMillis stored) const {
  const WallMillis from = low_->slot.written, to = next.slot.written;
  if (!target_.time.has_value() || from == WallMillis() || to <= from + kPlausibleGapMillis) {
    return absl::OkStatus();
  }
  const bool store_agrees = to <= stored + kPlausibleGapMillis ||
                            low_stored_ + (to.value - from.value) <= stored + kPlausibleGapMillis;
  const bool in_order =
      std::max(to, next.slot.changed) <= newest_.slot.written + kPlausibleGapMillis &&
      low_->slot.changed <= from + kPlausibleGapMillis;
  if (store_agrees && in_order) return absl::OkStatus();
  return absl::OutOfRangeError(Concat(
      "the mirror cannot locate that time: its timestamps jump by ", (to.value - from.value) / 1000,
      " s after position ", PositionText(PositionOf(low_->lineage, low_->last)),
      ", and a clock may have been wrong. Give --at a position: that one if the cluster was "
      "down then, or else one from 'nameraft history'"));
}

absl::StatusOr<std::optional<CopyEnd>> TargetSearch::Take(const ObjectOutcome& outcome) {
  if (outcome.kind == ObjectOutcome::Kind::kFailed) return absl::UnavailableError(outcome.problem);
  const SlotInfo& newest = newest_.slot;
  const auto is_behind = [&](WallMillis time) {
    return newest.written != WallMillis() && newest.written + kPlausibleGapMillis < time &&
           time < newest.changed;
  };
  if (target_.time.has_value() &&
      (is_behind(*target_.time) || OccursTwice(*target_.time, newest))) {
    return absl::OutOfRangeError(
        "the mirror cannot locate that time, because a clock has gone back past it. Give --at a "
        "position");
  }
  if (reads_run_) return CutNextRun(outcome);
  JFS_RETURN_IF_ERROR(Narrow(HeaderOfSlot(probe_, newest_.slot.mirror, outcome), outcome.modified));
  if (skipped_.has_value() || low_->revision + 1 < high_) return std::nullopt;
  const bool exact = target_.position == PositionOf(low_->lineage, low_->last);
  if (exact || high_ > newest_.revision) return StateOfLow(/*next_is_later=*/false);
  reads_run_ = true;
  return std::nullopt;
}

absl::StatusOr<CopyEnd> TargetSearch::CutNextRun(const ObjectOutcome& outcome) const {
  const absl::StatusOr<Fence> header = HeaderOfSlot(high_, newest_.slot.mirror, outcome);
  absl::StatusOr<std::vector<std::string>> rows =
      header.ok() ? RunOfSlot(*header, outcome.body) : header.status();
  if (rows.ok() && header->slot.previous != HashOfSlot(*low_)) {
    rows = absl::DataLossError(Concat(SlotName(high_), ": it does not follow the slot before it"));
  }
  if (!rows.ok()) {
    return absl::DataLossError(
        Concat(MessageOf(rows.status()), ". ",
               OfferPosition(PositionOf(low_->lineage, low_->last), newest_.slot.floor)));
  }
  JFS_RETURN_IF_ERROR(CheckClocks(*header, outcome.modified));
  const bool has_run = !rows->empty();
  const std::optional<outbox::OutboxRow> row = CutRun(
      [&](const outbox::OutboxRow& one) {
        return one.last < header->last &&
               !IsAfterTarget(PositionOf(header->lineage, one.last), one.wall);
      },
      &*rows);
  if (!row.has_value() || header->filling.has_value() || header->spans.empty())
    return StateOfLow(has_run);
  // The slot's manifest is older than its run.
  CopyEnd state = *header;
  state.last = state.spans.back().last = row->last;
  state.chain = outbox::NextChain(row->previous_chain, rows->back());
  state.carried = *row;
  return state;
}

absl::StatusOr<CopyEnd> TargetSearch::StateOfLow(bool next_is_later) const {
  const std::optional<Fence> state = ReadableCopy(*low_);
  if (state.has_value() && target_.position == PositionOf(state->lineage, state->last))
    return *state;
  if (!low_->filling.has_value() && (target_.time.has_value() || next_is_later)) return *low_;
  return absl::OutOfRangeError(
      Concat(low_->filling.has_value() ? "the mirror was stale or being backfilled at that moment"
                                       : "the mirror does not have that position",
             state.has_value() ? Concat(". The last position before it is ",
                                        PositionText(PositionOf(state->lineage, state->last)))
                               : ""));
}

}  // namespace jfs::mirror
