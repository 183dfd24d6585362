#include "sim/run/shrink_run.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "sim/run/run.h"

namespace jfs::sim {
namespace {

// A run with fewer incidents may fail so much later.
constexpr Duration kLaterFailure = 30 * kSecond;

class RunShrinker {
 public:
  RunShrinker(const RunOptions& failing, const OutOfTime& out_of_time) : out_of_time_(out_of_time) {
    trims_strikes_ = failing.only_strikes.has_value();
    Keep(failing, RunSeed(failing, nullptr));
  }

  RunOptions Shrink() {
    // While whole clients go on, a run has many chances to fail in another place. Single calls are
    // tied to their moment, and so to every fault that delays them.
    ExtendCalls();
    // The same holds for whole kinds of faults. A single fault is tied to its request, which
    // another run may not make.
    while (!trims_strikes_ && RemoveKinds()) {
    }
    trims_strikes_ = true;
    best_.only_strikes = result_.strikes;
    for (bool gained = true; gained;) {
      gained = RemoveGroups(&RunOptions::only_calls, &CallName::client);
      gained |= RemoveRanges(&RunOptions::only_strikes, 1);
      gained |= RemoveGroups(&RunOptions::only_strikes, &Strike::kind);
      gained |= RemoveRanges(&RunOptions::only_strikes, 8);
    }
    trims_calls_ = true;
    best_.only_calls = result_.calls;
    // Coarse cuts in both lists come before fine ones in either.
    size_t parts = 2;
    while (!out_of_time_()) {
      bool gained = RemoveGroups(&RunOptions::only_calls, &CallName::client);
      gained |= RemoveRanges(&RunOptions::only_calls, parts);
      gained |= RemoveRanges(&RunOptions::only_strikes, parts);
      gained |= RemoveGroups(&RunOptions::only_strikes, &Strike::kind);
      if (parts < std::max(result_.calls.size(), result_.strikes.size())) {
        parts *= 4;
      } else if (!gained) {
        break;
      }
    }
    return best_;
  }

 private:
  // With fewer faults, clients get further in the same time.
  void ExtendCalls() {
    if (best_.only_calls) return;
    constexpr uint64_t kFactor = 4;
    best_.only_calls.emplace();
    for (const auto& [client, call] : result_.calls) {
      for (uint64_t i = 0; i < kFactor; ++i)
        best_.only_calls->push_back({client, call * kFactor - i});
    }
  }

  // Tries to switch each kind of fault off, the most frequent first. The others strike anew.
  bool RemoveKinds() {
    std::map<FaultKind, int64_t> counts;
    for (const Strike& strike : result_.strikes) ++counts[strike.kind];
    std::set<std::pair<int64_t, FaultKind>> order;
    for (const auto& [kind, count] : counts) order.emplace(-count, kind);
    bool gained = false;
    for (const auto& [rank, kind] : order) {
      RunOptions candidate = best_;
      candidate.allowed.Remove(kind);
      gained |= Attempt(candidate);
    }
    return gained;
  }

  template <typename Incident>
  using List = std::optional<std::vector<Incident>> RunOptions::*;

  // Tries to do without all incidents that have the same value in a field.
  template <typename Incident, typename Value>
  bool RemoveGroups(List<Incident> list, Value Incident::*field) {
    std::set<Value> values;
    for (const Incident& one : *(best_.*list)) values.insert(one.*field);
    bool gained = false;
    for (const Value value : values) {
      RunOptions candidate = best_;
      const auto in_group = [&](const Incident& one) { return one.*field == value; };
      if (std::erase_if(*(candidate.*list), in_group) > 0) gained |= Attempt(candidate);
    }
    return gained;
  }

  template <typename Incident>
  bool RemoveRanges(List<Incident> list, size_t most_parts) {
    const auto attempt = [&](const std::vector<Incident>& rest) {
      RunOptions candidate = best_;
      candidate.*list = rest;
      Attempt(candidate);
    };
    return RemoveParts(*(best_.*list), out_of_time_, attempt, most_parts);
  }

  bool Attempt(const RunOptions& candidate) {
    if (out_of_time_()) return false;
    const RunResult result =
        RunSeed(candidate, nullptr, {.until = result_.virtual_time + kLaterFailure});
    if (!result.violation || result.violation->oracle != result_.violation->oracle) return false;
    Keep(candidate, result);
    return true;
  }

  void Keep(const RunOptions& options, const RunResult& result) {
    CHECK(result.violation.has_value());
    result_ = result;
    best_ = options;
    if (trims_strikes_) best_.only_strikes = result.strikes;
    if (trims_calls_) best_.only_calls = result.calls;
  }

  const OutOfTime& out_of_time_;
  bool trims_strikes_ = false;  // to those that struck in the last run
  bool trims_calls_ = false;    // to those that the last run has made
  RunOptions best_;
  RunResult result_;  // of best_
};

}  // namespace

RunOptions ShrinkRun(const RunOptions& failing, const OutOfTime& out_of_time) {
  return RunShrinker(failing, out_of_time).Shrink();
}

}  // namespace jfs::sim
