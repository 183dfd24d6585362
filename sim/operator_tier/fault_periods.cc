#include "sim/operator_tier/fault_periods.h"

#include <algorithm>

#include "core/base/concat.h"
#include "sim/cluster/node_clock.h"
#include "sim/oracle/violation.h"
#include "sim/world/threads.h"

namespace jfs::sim {
namespace {

// For elections, heartbeats and retries after a fault has ended.
constexpr Duration kHealingTime = 10 * kSecond;
constexpr Duration kSlowestRequest = 60 * kSecond;  // the most that a run draws for `late_bound`

// The two others only say what a power cut does, and the operator causes those at any time.
constexpr FaultSet PeriodicFaults() {
  FaultSet faults = FaultSet::All();
  faults.Remove(FaultKind::kDiskTorn);
  faults.Remove(FaultKind::kStateLoss);
  return faults;
}

constexpr Duration DisturbanceOf(FaultKind kind) {
  if (kind == FaultKind::kDataServerAbsent)
    return FaultPeriods::kGoneTimeout + FaultPeriods::kLongestFault;
  return (kind == FaultKind::kDrain ? 2 : 1) * FaultPeriods::kLongestFault;
}

}  // namespace

FaultPeriods::FaultPeriods(World* world, Probes* probes, const char* mirror) : world_(world) {
  SetActive(false);
  world->WatchFaults([this, probes, mirror](FaultKind kind) {
    if (!PeriodicFaults().Has(kind)) return;
    struck_.Add(kind);
    if (kind == provoked_) EndProvocation();
    Excuse(kind);
    if (kind == FaultKind::kTablestoreSlow)
      delayed_until_ = world_->now() + kSlowestRequest + kHealingTime;
    if (!procedure_.empty()) probes->HitOverlap({procedure_, std::string(FaultName(kind)), mirror});
  });
}

void FaultPeriods::Provoke(FaultKind kind) {
  provoked_ = kind;
  world_->Amplify(kind, 1000);
}

bool FaultPeriods::EndProvocation() {
  if (provoked_.has_value()) world_->Amplify(*provoked_, 12);
  return !std::exchange(provoked_, std::nullopt).has_value();
}

void FaultPeriods::Excuse(FaultKind kind) {
  excused_until_ = std::max(excused_until_, world_->now() + DisturbanceOf(kind) + kHealingTime);
}

Micros FaultPeriods::EndOf(Duration period) const {
  const bool drifts = world_->faults().Has(FaultKind::kClockRate);
  return world_->now() + (drifts ? period - period * kMaxClockRatePpm / 1'000'000 : period);
}

void FaultPeriods::SetActive(bool active) {
  active_ = active;
  world_->SuspendFaults(active ? FaultSet() : PeriodicFaults());
}

void FaultPeriods::Schedule(Dice dice) {
  const Duration latest = (64 * kSecond) >> dice.Between(0, 4);
  ScheduleAt(world_->now() + dice.Between(0, latest), &dice);
}

void FaultPeriods::BeginNow(Dice dice) {
  ScheduleAt(world_->now(), &dice);
  Sleep(kMillisecond);
}

void FaultPeriods::ScheduleAt(Micros begins, Dice* dice) {
  if (world_->now() <= period_ends_ || Excuses(begins)) return;
  period_ends_ = begins + dice->Between(2 * kSecond, kLongestPeriod);
  world_->At(begins, [this] { SetActive(true); });
  world_->At(period_ends_, [this] { SetActive(false); });
}

bool FaultPeriods::Retry(absl::FunctionRef<bool()> attempt) const {
  for (;; Sleep(kSecond / 2)) {
    const Micros began = world_->now();
    if (attempt()) return true;
    if (!ExcusesDelay(began)) return false;
  }
}

void FaultPeriods::Await(const char* what, absl::FunctionRef<bool()> reached) const {
  for (const Micros began = world_->now(); !reached(); Sleep(kSecond / 4)) {
    if (world_->now() > std::max(began, excused_until_) + 100 * kSecond)
      Violate("procedure", Concat("the operator waits in vain for ", what));
  }
}

void FaultPeriods::AwaitCalm() const {
  if (world_->now() <= period_ends_) Sleep(period_ends_ - world_->now() + 1);
  SleepUndisturbed(0);
}

void FaultPeriods::SleepUndisturbed(Duration time) const {
  const Micros began = world_->now();
  const auto end = [&] { return std::max(began, excused_until_) + time; };
  while (world_->now() < end()) Sleep(end() - world_->now());
}

}  // namespace jfs::sim
