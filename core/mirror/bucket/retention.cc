#include "core/mirror/bucket/retention.h"

#include <algorithm>
#include <utility>

#include "absl/status/statusor.h"

#include "core/mirror/bucket/slot.h"

namespace jfs::mirror {

Retention::Retention(const UploadLimits& limits, PlantedBugs bugs, UploadIo* io)
    : limits_(limits.bucket), bugs_(bugs), io_(io) {}

void Retention::Read(uint64_t revision) {
  probe_ = revision;
  io_->Send(CallPurpose::kRaiseFloor, ReadSlotHeader(revision));
}

// A local directory has the leader's own clock. So after a step forward, nothing expires until that
// much time, or the retention, has really passed.
void Retention::WatchClock() {
  constexpr int64_t kLeastStepMillis = 30'000;
  if (io_->wall() == WallMillis()) return;
  const auto offset = static_cast<int64_t>(io_->wall().value - io_->now().value / kMillisecond);
  const int64_t step = offset - std::exchange(clock_offset_, offset).value_or(offset);
  if (step < kLeastStepMillis || bugs_.Has(PlantedBug::kO15FloorByOneClock)) return;
  stepped_at_ = io_->now();
  distrusted_until_ =
      std::max(distrusted_until_, stepped_at_ + static_cast<Duration>(step) * kMillisecond);
}

// For the oldest slot that has not expired. If it is far from that, and began a term, no leader has
// watched the time before it pass. A start with a clock that is ahead looks just like that.
bool Retention::FollowsGap(const Fence& slot, WallMillis modified) const {
  constexpr uint64_t kFailoverMillis = 30'000;
  return limits_.shares_clock && slot.slot.first == slot.revision &&
         modified + retention() / kMillisecond > *store_now_ + kFailoverMillis;
}

void Retention::CountGrace(const SlotInfo& slot) {
  if (!counted_at_.has_value()) grace_ = slot.grace;
  const Duration passed = io_->now() - std::exchange(counted_at_, io_->now()).value_or(io_->now());
  grace_ = io_->expiry_paused() ? grace_ + passed
                                : std::min(grace_ - std::min(grace_, passed), retention());
}

void Retention::Advance(const Fence& fence) {
  WatchClock();
  CountGrace(fence.slot);
  const Duration interval = std::clamp(retention() / 20, kSecond, 300 * kSecond);
  if (fence.slot.floor.position == 0 || io_->InFlight(CallPurpose::kRaiseFloor) > 0 ||
      (searched_at_.has_value() && !io_->Due(*searched_at_ + interval)))
    return;
  searched_at_ = io_->now();
  store_now_.reset();
  candidate_ = {};
  low_ = fence.slot.floor.revision;
  high_ = fence.revision;
  Read(high_);
}

bool Retention::IsExpired(const Fence& slot, WallMillis modified) const {
  if (io_->expiry_paused() || grace_ > 0) return false;
  if (io_->now() < std::min(distrusted_until_, stepped_at_ + retention())) return false;
  const uint64_t millis = retention() / kMillisecond;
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
    gap_ = FollowsGap(*slot, outcome.modified);
  } else if (slot.ok() && IsExpired(*slot, outcome.modified)) {
    low_ = probe_;
    // Where a cluster has gone back, later slots need older objects than earlier ones do. So the
    // floor waits until it can pass that place.
    const bool passes = probe_ >= fence.slot.branched;
    if (passes && !slot->filling.has_value()) candidate_ = FloorAt(*slot);
  } else {
    high_ = probe_;
    gap_ = slot.ok() && FollowsGap(*slot, outcome.modified);
  }
  if (low_ + 1 < high_) return Read(low_ + (high_ - low_) / 2);
  if (!gap_ && candidate_.revision > found_.revision) found_ = candidate_;
}

void Retention::Record(Fence* next) const {
  SlotInfo& slot = next->slot;
  if (found_.revision > slot.floor.revision) slot.floor = found_;
  // A cluster that has gone back is paused until it has taken over the retention.
  slot.retention = std::max(io_->least_retention(), io_->expiry_paused() ? slot.retention : 0);
  slot.grace = std::min(counted_at_.has_value() ? grace_ : slot.grace, slot.retention);
}

}  // namespace jfs::mirror
