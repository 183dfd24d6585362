#include "sim/world/world.h"

#include <algorithm>
#include <ostream>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/random.h"

namespace jfs::sim {
namespace {

bool IsLatency(Stream stream) {
  using enum Stream;
  return (stream >= kNetworkDelay && stream <= kLoopLatency) || stream == kTablestore ||
         stream == kBlockStore;
}

}  // namespace

World::World(uint64_t seed, FaultSet faults, std::ostream* trace, Timeline* timeline)
    : seed_(Mix64(seed)),
      faults_(faults),
      trace_(trace),
      timeline_(timeline),
      fingerprint_(Mix64(seed)) {}

void World::After(Duration delay, Event event) { At(now_ + delay, std::move(event)); }

void World::At(Micros at, Event event) {
  CHECK_GE(at, now_);
  if (free_slots_.empty()) {
    free_slots_.push_back(events_.size());
    events_.emplace_back();
  }
  const size_t slot = free_slots_.back();
  free_slots_.pop_back();
  events_[slot] = std::move(event);
  queue_.push_back(Scheduled{at, next_sequence_, slot});
  ++next_sequence_;
  std::push_heap(queue_.begin(), queue_.end());
}

bool World::RunNext() {
  if (queue_.empty()) return false;
  std::pop_heap(queue_.begin(), queue_.end());
  const Scheduled next = queue_.back();
  queue_.pop_back();
  Event event = std::move(events_[next.slot]);
  free_slots_.push_back(next.slot);
  CHECK_GE(next.at, now_);
  now_ = next.at;
  for (; !branches_.empty() && branches_.front().at <= now_.value; branches_.pop_front()) {
    seed_ = HashCombine(seed_, branches_.front().salt);
  }
  ++events_run_;
  Note(next.sequence);
  std::move(event)();
  return true;
}

bool World::RunUntil(Duration limit, absl::FunctionRef<bool()> done) {
  const Micros end = now_ + limit;
  while (!done()) {
    if (queue_.empty() || queue_.front().at > end) {
      now_ = end;
      return false;
    }
    RunNext();
  }
  return true;
}

void World::RunPhaseFor(RunPhase phase, Duration length) {
  director_.BeginPhase(phase);
  if (const Schedule* const planned = director_.planned()) {
    length = planned->phases.contains(phase) ? planned->phases.at(phase) : 0;
  }
  RunUntil(length, [] { return false; });
}

uint64_t World::Draw(Stream stream, DecisionKey decision) const {
  const Schedule* const replayed = director_.planned();
  const uint64_t seed = replayed != nullptr && IsLatency(stream) ? seed_ + replayed->jitter : seed_;
  return Mix64(HashCombine(seed ^ Mix64(static_cast<uint64_t>(stream)), decision.hash()));
}

uint64_t World::Between(Stream stream, DecisionKey decision, uint64_t low, uint64_t high) const {
  CHECK_LE(low, high);
  const uint64_t draw = Draw(stream, decision);
  const auto width = static_cast<unsigned __int128>(high - low) + 1;
  return low + static_cast<uint64_t>((draw * width) >> 64);
}

bool World::Chance(Stream stream, DecisionKey decision, Ratio probability) const {
  return Between(stream, decision, 0, probability.denominator - 1) < probability.numerator;
}

bool World::Fault(FaultKind kind, DecisionKey decision, Ratio probability, uint64_t target) {
  if (!Possible(kind)) return false;
  const uint32_t raised = probability.numerator * amplified_[static_cast<size_t>(kind)];
  probability.numerator =
      std::max(probability.numerator, std::min(raised, probability.denominator / 2));
  // Each fault kind is a stream of its own. Their numbers are below those of Stream.
  const bool drawn = Chance(static_cast<Stream>(kind), decision, probability);
  if (!director_.Strikes(kind, target, decision.hash(), drawn)) return false;
  if (fault_watcher_) fault_watcher_(kind);
  if (timeline_ != nullptr)
    timeline_->Add({now_, Timeline::Kind::kFault, "", Concat("fault: ", FaultName(kind))});
  return true;
}

void World::Note(uint64_t what) {
  fingerprint_ = HashCombine(HashCombine(fingerprint_, now_.value), what);
}

std::string MasterName(uint64_t generation, NodeId node) {
  return generation == 0 ? absl::StrCat("n", node.value)
                         : absl::StrCat(generation + 1, "n", node.value);
}

void World::Trace(std::string_view who, std::string_view text, Timeline::Kind kind) {
  if (trace_ != nullptr) *trace_ << FormatTraceLine(now_, who, text);
  if (timeline_ == nullptr) return;
  if (who.starts_with('!')) {
    who.remove_prefix(1);
    kind = Timeline::Kind::kFault;
  }
  timeline_->Add({now_, kind, std::string(who), std::string(text)});
}

}  // namespace jfs::sim
