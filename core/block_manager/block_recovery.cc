#include "core/block_manager/block_recovery.h"

#include <algorithm>
#include <tuple>

namespace jfs::blocks {
namespace {

using State = ReplicaReport::State;

// After so many failures to store bytes that were never acknowledged, the recovery does without.
constexpr uint32_t kOptionalAttempts = 3;

bool AnyIs(std::span<const Participant> pipeline, State state) {
  return std::any_of(pipeline.begin(), pipeline.end(), [state](const Participant& one) {
    return one.report.has_value() && one.report->state == state;
  });
}

// Returns how many bytes the block needs in order to keep all that may have been acknowledged.
uint64_t NeededBytes(std::span<const Participant> pipeline) {
  uint64_t longest = 0, shortest_complete = UINT64_MAX;
  for (const Participant& one : pipeline) {
    if (!one.report.has_value()) continue;
    longest = std::max(longest, one.report->bytes);
    if (one.report->state != State::kComplete) continue;
    shortest_complete = std::min(shortest_complete, one.report->bytes);
  }
  return std::min(longest, shortest_complete);
}

// Servers that fail to store their replicas take turns, if they all have enough.
std::optional<size_t> ChooseReplica(std::span<const Participant> pipeline, uint64_t stored_bytes) {
  const uint64_t needed = NeededBytes(pipeline);
  const auto rank = [&](size_t i) {
    return std::tuple(pipeline[i].report->failures, ~pipeline[i].report->bytes);
  };
  std::optional<size_t> best;
  for (size_t i = 0; i < pipeline.size(); ++i) {
    const std::optional<ReplicaReport>& report = pipeline[i].report;
    if (!report.has_value() || report->bytes < needed || report->bytes <= stored_bytes) continue;
    if (needed <= stored_bytes && report->failures >= kOptionalAttempts) continue;
    if (!best.has_value() || rank(i) < rank(*best)) best = i;
  }
  return best;
}

}  // namespace

std::optional<RecoveryDecision> DecideRecovery(std::span<const Participant> pipeline,
                                               const ns::BlockState& block,
                                               const RecoveryTimeouts& timeouts, PlantedBugs bugs) {
  const uint64_t stored_bytes = block.stored_bytes();
  const bool restarted = AnyIs(pipeline, State::kRestarted);
  if (restarted && bugs.Has(PlantedBug::kD30RestartedReplicaWins)) {
    return RecoveryDecision{ChooseReplica(pipeline, stored_bytes)};
  }
  // Before an appender's first byte, the store has a complete copy.
  const bool complete = block.awaits_appender || AnyIs(pipeline, State::kComplete);
  const bool suffices = complete && !bugs.Has(PlantedBug::kD42RecoveryAwaitsDead);
  // A server that knows nothing may have its replica on a disk that is not mounted.
  bool forced = !complete && (AnyIs(pipeline, State::kCorrupt) ||
                              (!restarted && AnyIs(pipeline, State::kUnknown)));
  for (const Participant& one : pipeline) {
    if (one.report.has_value()) continue;
    if (one.alive && one.silence < timeouts.straggler) return std::nullopt;
    if (suffices) continue;
    if (one.silence < (restarted ? timeouts.flushed : timeouts.gone)) return std::nullopt;
    forced = true;
  }
  return RecoveryDecision{ChooseReplica(pipeline, stored_bytes), forced};
}

}  // namespace jfs::blocks
