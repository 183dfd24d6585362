#include "core/mirror/bucket/bucket_ledger.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/status/statusor.h"

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/mirror/bucket/layout.h"
#include "core/mirror/bucket/slot.h"
#include "core/mirror/position.h"

namespace jfs::mirror {
namespace {

// Changes get too early a time while a clock is behind. With this lower bound, the slots of that
// period are written before they have changed, which a search notices, and later ones come after
// it.
WallMillis BoundAfterClockStep(const SlotInfo& before, WallMillis wall) {
  if (wall == WallMillis() || before.written == WallMillis()) return {};
  if (wall + kPlausibleGapMillis < before.written) return before.written;
  const bool was_behind = before.written + kPlausibleGapMillis < before.changed;
  return was_behind ? wall : WallMillis();
}

void NoteClockJump(const ClockJump& step, SlotInfo* slot) {
  constexpr size_t kMostJumps = 16;
  std::vector<ClockJump>& jumps = slot->jumps;
  const auto [early, late] = std::minmax(step.from, step.to);
  if (early != WallMillis() && early + kPlausibleGapMillis < late) jumps.push_back(step);
  std::erase_if(jumps, [&](const ClockJump& one) {
    return one.revision <= slot->floor.revision || slot->retention == 0;
  });
  if (jumps.size() <= kMostJumps) return;
  // Without a jump forward, more times seem ambiguous, but none seems unique that is not.
  const auto forward =
      std::ranges::find_if(jumps, [](const ClockJump& one) { return one.from < one.to; });
  jumps.erase(forward == jumps.end() ? jumps.begin() : forward);
}

}  // namespace

void BucketLedger::Stamp(const Fence& before, WallMillis wall, FenceChange* change) const {
  Fence& after = change->after;
  SlotInfo& slot = after.slot;
  if (change->kind == FenceChange::Kind::kCreate) {
    slot.mirror = Hash64(after.cluster, wall.value) | 1;
    slot.changed = wall;
  } else {
    slot.previous = HashOfSlot(before);
  }
  if (change->kind != FenceChange::Kind::kContinue) {
    slot.previous_first = std::exchange(slot.first, after.revision);
  }
  slot.written = wall;
  NoteClockJump({after.revision, before.slot.written, wall}, &slot);
  slot.changed = std::max(slot.changed, BoundAfterClockStep(before.slot, wall));
  slot.lineage = std::max(slot.lineage, after.lineage);
  const bool claims = before.state == FenceState::kSealed && !after.filling.has_value();
  if (claims && (before.filling.has_value() || before.manifest != after.manifest ||
                 before.spans != after.spans)) {
    slot.branched = after.revision;
    slot.changed = std::max(slot.changed + 1, wall);
  }
  slot.run_bytes = slot.run_hash = 0;
  if (change->part.has_value()) {
    slot.run_bytes = change->part->bytes.size();
    slot.run_hash = Hash64(change->part->bytes);
    slot.stored += slot.run_bytes;
    slot.changed = std::max(slot.changed, after.carried.wall);
    if (after.spans.empty() || after.spans.back().end < slot.branched)
      after.spans.push_back({after.revision});
    after.spans.back().end = after.revision;
    after.spans.back().last = after.last;
  }
  if (slot.floor.position == 0 && !after.filling.has_value()) slot.floor = FloorAt(after);
}

Ledger::NextCall BucketLedger::Call(Stage stage, ObjectRequest request) {
  stage_ = stage;
  return {std::move(request), options_};
}

Ledger::NextCall BucketLedger::Read() {
  search_failure_.reset();
  return Call(Stage::kList, ListObjects(kSlotFolder, "", 1));
}

Ledger::Step BucketLedger::Find(const Fence& fence, const RecoveryTarget& target) {
  searched_ = *ReadableCopy(fence);
  target_ = target;
  if (!target.position.has_value() && !target.time.has_value()) return Result{.fence = searched_};
  if (fence.slot.floor.position == 0) {
    return Result{Result::Kind::kBroken,
                  "the mirror retains no earlier moments, because a backfill was replacing it"};
  }
  return Call(Stage::kFind, search_.emplace(fence, target).Next());
}

Ledger::NextCall BucketLedger::Write(const FenceChange& change) {
  revision_ = change.after.revision;
  first_ = change.kind != FenceChange::Kind::kContinue;
  std::string slot = EncodeSlotHeader(change.after);
  if (change.part.has_value()) slot += change.part->bytes;
  return Call(Stage::kCreate, CreateObject(SlotName(revision_), std::move(slot)));
}

Ledger::Step BucketLedger::Continue(Micros now, const StoreOutcome& outcome) {
  const bool rereads = search_failure_.has_value();
  Step step = Dispatch(now, std::get<ObjectOutcome>(outcome));
  const auto* const result = std::get_if<Result>(&step);
  return rereads && result != nullptr ? AfterFailedSearch(*result) : step;
}

Ledger::Step BucketLedger::Dispatch(Micros now, const ObjectOutcome& object) {
  switch (stage_) {
    case Stage::kList:
    case Stage::kVerify:
      return OnListed(now, object);
    case Stage::kReadNewest:
      return OnNewestRead(object);
    case Stage::kReadSound:
      return OnSoundRead(object);
    case Stage::kFind:
      return OnSearched(object);
    case Stage::kCreate:
      break;
  }
  return OnCreated(now, object);
}

Ledger::Step BucketLedger::OnListed(Micros now, const ObjectOutcome& outcome) {
  const bool verifies = stage_ == Stage::kVerify;
  if (!outcome.done())
    return Result{verifies ? Result::Kind::kUnknown : Result::Kind::kFailed, outcome.problem};
  std::optional<uint64_t> newest;
  for (size_t i = 0; i < outcome.listed.size() && !newest.has_value(); ++i) {
    newest = ParseSlotName(outcome.listed[i].name);
  }
  // Tools leave markers of folders, and the like.
  if (!newest.has_value() && outcome.more) {
    return Call(stage_, ListObjects(kSlotFolder, outcome.listed.back().name, 1000));
  }
  if (verifies) {
    if (newest != revision_) return Result{Result::Kind::kRefused};
    succeeded_at_ = now;
    return Result{};
  }
  if (!newest.has_value()) {
    return Result{.problem = Concat("namespace.mirror.uri: it has no slot in ", kSlotFolder)};
  }
  revision_ = *newest;
  return Call(Stage::kReadNewest, ReadSlotHeader(revision_));
}

Ledger::Step BucketLedger::OnNewestRead(const ObjectOutcome& outcome) {
  absl::StatusOr<Fence> fence = HeaderOfSlot(revision_, 0, outcome);
  if (fence.ok()) return Result{.fence = *std::move(fence)};
  // A slot that is gone was not the newest any more.
  if (!outcome.done()) return Result{Result::Kind::kFailed, MessageOf(fence.status())};
  corruption_ = MessageOf(fence.status());
  const bool too_new = absl::IsFailedPrecondition(fence.status());
  if (too_new || revision_ == 1) {
    return Result{.kind = Result::Kind::kBroken, .problem = corruption_, .too_new = too_new};
  }
  return Call(Stage::kReadSound, ReadSlotHeader(--revision_));
}

// Only an operator may decide to give up what the newest slot had.
Ledger::Step BucketLedger::OnSoundRead(const ObjectOutcome& outcome) {
  const absl::StatusOr<Fence> fence = HeaderOfSlot(revision_, 0, outcome);
  if (absl::IsUnavailable(fence.status())) return Result{Result::Kind::kFailed, outcome.problem};
  if (const std::optional<Fence> sound = fence.ok() ? ReadableCopy(*fence) : std::nullopt) {
    corruption_ += Concat(". The last good position is ",
                          PositionText(PositionOf(sound->lineage, sound->last)),
                          ", at which the mirror ends if you move that object away");
  } else if (absl::IsNotFound(fence.status())) {
    corruption_ += ". If another program has put that object there, move it away";
  }
  return Result{Result::Kind::kBroken, corruption_};
}

Ledger::Step BucketLedger::OnSearched(const ObjectOutcome& outcome) {
  const absl::StatusOr<std::optional<CopyEnd>> state = search_->Take(outcome);
  const bool lacks_slot = absl::IsNotFound(state.status()) || absl::IsDataLoss(state.status());
  if (lacks_slot && searched_.state == FenceState::kOpen) {
    NextCall read = Read();
    search_failure_ = MessageOf(state.status());
    return read;
  }
  if (!state.ok()) {
    return Result{
        absl::IsUnavailable(state.status()) ? Result::Kind::kFailed : Result::Kind::kBroken,
        MessageOf(state.status())};
  }
  if (!state->has_value()) return Call(Stage::kFind, search_->Next());
  GoBackTo(**state, &searched_);
  return Result{.fence = searched_};
}

// A living cluster may have collected the slot since the search has begun.
Ledger::Step BucketLedger::AfterFailedSearch(const Result& read) {
  std::string failure = std::exchange(search_failure_, std::nullopt).value_or("");
  if (read.kind == Result::Kind::kFailed) return read;
  const bool floor_moved = read.fence.has_value() && ReadableCopy(*read.fence).has_value() &&
                           read.fence->slot.mirror == searched_.slot.mirror &&
                           read.fence->slot.floor.revision > searched_.slot.floor.revision;
  if (floor_moved) return Find(*read.fence, target_);
  return Result{Result::Kind::kBroken, std::move(failure)};
}

Ledger::Step BucketLedger::OnCreated(Micros now, const ObjectOutcome& outcome) {
  if (outcome.kind == ObjectOutcome::Kind::kExists) {
    return Result{Result::Kind::kRefused};
  }
  if (!outcome.done()) return Result{Result::Kind::kUnknown, outcome.problem};
  // The name may have been free only because garbage collection has passed it. That cannot happen
  // to a writer, whose next name is its successor's first slot, unless somebody has deleted that.
  const bool verifies = first_ || now > succeeded_at_ + list_after_;
  if (verifies) return Call(Stage::kVerify, ListObjects(kSlotFolder, "", 1));
  succeeded_at_ = now;
  return Result{};
}

}  // namespace jfs::mirror
