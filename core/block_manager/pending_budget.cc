#include "core/block_manager/pending_budget.h"

#include <algorithm>
#include <utility>

#include "core/ns/api/cluster_version.h"

namespace jfs::blocks {
namespace {

constexpr uint64_t kPeriodsPerSecond = 4, kSecondsOfBacklog = 2;
// An object is written to the journal, to the store, and to the journal again.
constexpr uint64_t kCopies = 3;
// So that the budget also limits their number.
constexpr uint64_t kLeastCharge = 4 << 10;
constexpr size_t kMostOverdue = 256;

bool IsWorthwhile(const ns::Namespace& state, const ns::Namespace::MirrorStatus& mirror) {
  // Only a mirror in a bucket or a directory has a floor.
  return state.cluster_version().value_or(0) >= ns::kVersion050 &&
         mirror.record.state == ns::MirrorState::kOn && mirror.record.floor.has_value() &&
         mirror.outbox_bytes < mirror.record.cap_bytes / 4 &&
         state.setting(ns::kWaitSetting) == 0 &&
         state.cluster_mode().kind == ns::ClusterMode::Kind::kLive;
}

}  // namespace

void PendingBudget::WatchUploads(const ns::PendingObjects& pending, Micros now) {
  const std::map<ns::PendingObjectId, Micros> earlier = std::exchange(first_seen_, {});
  overdue_.clear();
  for (const auto& [id, one] : pending.all()) {
    const auto known = earlier.find(id);
    const Micros since = known == earlier.end() ? now : known->second;
    first_seen_.emplace_hint(first_seen_.end(), id, since);
    if (now >= since + kLate && overdue_.size() < kMostOverdue)
      overdue_.push_back({one.volume, id});
  }
  if (!overdue_.empty()) paused_until_ = now + kPause;
}

void PendingBudget::WatchMirror(const ns::MirrorRecord& mirror, Micros now) {
  if (mirror.mirrored >= std::min(awaited_sequence_, mirror.last)) {
    awaited_sequence_ = mirror.last;
    awaited_since_ = now;
  }
  if (now >= awaited_since_ + kLate) paused_until_ = now + kPause;
}

void PendingBudget::Follow(const ns::Namespace& state, Micros now) {
  const ns::PendingObjects& pending = state.pending_objects();
  backlog_bytes_ = state.object_backlog_bytes() + pending.all().size() * kLeastCharge;
  if (now < period_end_) return;
  period_end_ = now + kSecond / kPeriodsPerSecond;
  if (std::exchange(admitted_, 0) != 0) admitted_by_ = {};
  const ns::Namespace::MirrorStatus mirror = state.mirror();
  WatchUploads(pending, now);
  WatchMirror(mirror.record, now);
  open_ = bytes_per_second_ > 0 && now >= paused_until_ && IsWorthwhile(state, mirror);
}

bool PendingBudget::Admit(uint64_t client, uint64_t bytes) {
  const uint64_t charge = std::max(bytes, kLeastCharge);
  const uint64_t most_backlog = kSecondsOfBacklog * bytes_per_second_;
  const uint64_t room = std::min(bytes_per_second_ / kPeriodsPerSecond - admitted_,
                                 (most_backlog - std::min(most_backlog, backlog_bytes_)) / kCopies);
  uint64_t& own = admitted_by_[client % admitted_by_.size()];
  if (!open_ || own + charge > room) return false;
  own += charge;
  admitted_ += charge;
  return true;
}

}  // namespace jfs::blocks
