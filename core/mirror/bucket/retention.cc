#include "core/mirror/bucket/retention.h"

#include <algorithm>

#include "absl/status/statusor.h"

#include "core/mirror/bucket/slot.h"

namespace jfs::mirror {

Retention::Retention(const UploadLimits& limits, PlantedBugs bugs, UploadIo* io)
    : retention_(limits.bucket.retention), bugs_(bugs), io_(io) {}

void Retention::Read(uint64_t revision) {
  probe_ = revision;
  io_->Send(CallPurpose::kRaiseFloor, ReadSlotHeader(revision));
}

void Retention::Advance(const Fence& fence) {
  if (fence.slot.floor.position == 0 || io_->InFlight(CallPurpose::kRaiseFloor) > 0 ||
      !io_->Due(next_search_))
    return;
  next_search_ = io_->now() + std::clamp(retention_ / 20, kSecond, 300 * kSecond);
  store_now_.reset();
  low_ = fence.slot.floor.revision;
  high_ = fence.revision;
  Read(high_);
}

bool Retention::IsExpired(const Fence& slot, WallMillis modified) const {
  const uint64_t millis = retention_ / kMillisecond;
  const bool by_store = modified + millis <= *store_now_ || *store_now_ == WallMillis() ||
                        bugs_.Has(PlantedBug::kO15FloorByOneClock);
  // A leader that has not heard the other masters' clocks yet writes no time.
  return by_store && slot.slot.written != WallMillis() && slot.slot.written + millis <= io_->wall();
}

void Retention::OnResponse(const Fence& fence, const ObjectOutcome& outcome) {
  const absl::StatusOr<Fence> slot = HeaderOfSlot(probe_, fence.slot.mirror, outcome);
  if (outcome.kind == ObjectOutcome::Kind::kFailed)
    return io_->Failed("cannot read the age of a slot", outcome.problem);
  io_->Succeeded();
  if (!store_now_.has_value()) {
    if (!slot.ok()) return;
    store_now_ = outcome.modified;
  } else if (slot.ok() && IsExpired(*slot, outcome.modified)) {
    low_ = probe_;
    // Where a cluster has gone back, later slots need older objects than earlier ones do. So the
    // floor waits until it can pass that place.
    const bool passes =
        probe_ >= fence.slot.branched || bugs_.Has(PlantedBug::kO16FloorInAbandonedBranch);
    if (passes && !slot->filling.has_value()) found_ = FloorAt(*slot);
  } else {
    high_ = probe_;
  }
  if (low_ + 1 < high_) Read(low_ + (high_ - low_) / 2);
}

void Retention::Record(Fence* next) const {
  if (found_.revision > next->slot.floor.revision) next->slot.floor = found_;
}

}  // namespace jfs::mirror
