#include "sim/run/shrink_run.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "sim/run/run.h"

namespace jfs::sim {
namespace {

// A run with fewer incidents may fail so much later, plus a quarter of its length.
constexpr Duration kLaterFailure = 3 * kSecond;
// A schedule of so many incidents is easy to read, and not worth a long search.
constexpr size_t kFewIncidents = 5;
// Rounds without a gain until the shrinker stops; for such a schedule, two.
constexpr int kMostIdleRounds = 8;
constexpr int kMostTries = 18;

using Predicate = std::function<bool(const Incident&)>;

bool IsFault(const Incident& incident) { return incident.fault.has_value(); }

void SortByTime(Schedule* schedule) {
  std::stable_sort(schedule->incidents.begin(), schedule->incidents.end(),
                   [](const Incident& a, const Incident& b) {
                     return std::pair(a.phase, a.at) < std::pair(b.phase, b.at);
                   });
}

// Shortens each pause between two incidents, and at the ends of a phase, to about `longest`.
Schedule CloseGaps(Schedule schedule, Duration longest) {
  for (auto& [phase, length] : schedule.phases) {
    Duration last = 0, saved = 0;
    const auto move = [&](Duration* at) {
      // Whole seconds keep each fault in step with the rounds of the nemesis.
      if (*at > last + longest) saved += (*at - last - longest) / kSecond * kSecond;
      last = std::max(last, *at);
      *at -= std::min(*at, saved);
    };
    for (Incident& incident : schedule.incidents) {
      if (incident.phase == phase) move(&incident.at);
    }
    move(&length);
  }
  return schedule;
}

Duration LengthOf(const Schedule& schedule) {
  Duration sum = 0;
  for (const auto& [phase, length] : schedule.phases) sum += length;
  return sum;
}

// Keeps about the last `tail` of each long phase, after `lead` without incidents. Both are whole
// seconds.
Schedule KeepTails(Schedule schedule, Duration tail, Duration lead) {
  for (auto& [phase, length] : schedule.phases) {
    if (length < tail + lead + 2 * kSecond) continue;
    const Duration cut = (length - tail) / kSecond * kSecond;
    std::erase_if(schedule.incidents, [cut, phase = phase](const Incident& one) {
      return one.phase == phase && one.at < cut;
    });
    for (Incident& incident : schedule.incidents) {
      if (incident.phase == phase) incident.at -= cut - lead;
    }
    length -= cut - lead;
  }
  return schedule;
}

class RunShrinker {
 public:
  RunShrinker(const RunOptions& failing, const OutOfTime& out_of_time)
      : out_of_time_(out_of_time), best_(failing), result_(RunSeed(failing, nullptr)) {
    CHECK(result_.violation.has_value());
  }

  RunOptions Shrink() {
    // A replay that fails for lack of progress notices that later than the original did.
    if (!Attempt(result_.schedule, 10, result_.virtual_time.value)) return best_;
    // What the violation most likely does not depend on goes first, and in bulk.
    DropFaultsAndKeepOrder();
    Drop([](const Incident& one) { return one.changed_nothing; });
    for (int idle = 0; idle < (few() ? 2 : kMostIdleRounds) && !out_of_time_();) {
      const size_t before = schedule().incidents.size();
      Round();
      // What is left depends on timing, so it takes more tries with other latencies.
      coarse_tries_ = std::min(3 * coarse_tries_, kMostTries);
      idle = schedule().incidents.size() < before ? 0 : idle + 1;
    }
    DropUnusedKinds();
    return best_;
  }

 private:
  const Schedule& schedule() const { return *best_.schedule; }
  bool few() const { return schedule().incidents.size() <= kFewIncidents; }

  void Round() {
    tries_ = coarse_tries_;
    if (!few()) UseSmallLimits();
    DropBeginning();
    DropGroups(/*faults=*/false);
    DropGroups(/*faults=*/true);
    DropPhases();
    DropFaultsAndKeepOrder();
    // Coarse cuts come first in both lists, and shorter runs make the fine ones cheaper.
    for (const size_t parts : {size_t{4}, size_t{16}, SIZE_MAX}) {
      // Many tries pay only where a success removes much.
      if (parts > 4) tries_ = (tries_ + 2) / 3;
      DropRanges(/*faults=*/true, parts);
      DropRanges(/*faults=*/false, parts);
      for (const Duration gap : {kSecond, 4 * kSecond, 12 * kSecond}) {
        const Schedule shorter = CloseGaps(schedule(), gap);
        if (shorter.phases == schedule().phases || Attempt(shorter, tries_)) break;
      }
    }
  }

  void UseSmallLimits() {
    // The first round is enough for most runs, and they keep the limits of their seed.
    if (best_.small_limits || coarse_tries_ == 1) return;
    RunOptions candidate = best_;
    candidate.small_limits = true;
    Attempt(candidate, tries_);
  }

  // A race seldom needs much of what came long before it. Short runs are cheap, so they get many
  // tries. Another lead also changes the lengths of faults.
  void DropBeginning() {
    for (Duration tail = 4 * kSecond; !few() && tail < LengthOf(schedule()) * 2 / 3; tail *= 2) {
      for (uint64_t left = tries_ * LengthOf(schedule()) / tail; left > 0 && !out_of_time_();
           --left) {
        Schedule candidate = KeepTails(schedule(), tail, (1 + left % 3) * kSecond);
        if (candidate.incidents.size() == schedule().incidents.size()) break;
        candidate.jitter = ++jitters_;
        if (Attempt(candidate, 1)) return;
      }
    }
  }

  bool Drop(const Predicate& drops) {
    Schedule candidate = schedule();
    return std::erase_if(candidate.incidents, drops) > 0 && Attempt(candidate, tries_);
  }

  // Faults delay calls. Without them, each call must be made when it was answered.
  void DropFaultsAndKeepOrder() {
    Schedule candidate = schedule();
    if (std::erase_if(candidate.incidents, IsFault) == 0 || Attempt(candidate, 1)) return;
    for (Incident& call : candidate.incidents) {
      call.at = call.answered.value_or(std::max(call.at, candidate.phases[call.phase]));
    }
    for (auto& [phase, length] : candidate.phases) length += kSecond;
    SortByTime(&candidate);
    Attempt(candidate, 2);
  }

  void DropPhases() {
    for (const auto& [loss, after] :
         {std::pair(RunPhase::kSecondLoss, RunPhase::kFaultsAfterSecondLoss),
          std::pair(RunPhase::kLoss, RunPhase::kFaultsAfterLoss)}) {
      Schedule candidate = schedule();
      if (candidate.phases.erase(loss) + candidate.phases.erase(after) > 0) Attempt(candidate, 1);
    }
    for (const auto& [phase, length] : std::map(schedule().phases)) {
      Drop([phase = phase](const Incident& one) { return one.phase == phase; });
    }
  }

  // Tries to do without whole clients, or without whole kinds of faults.
  void DropGroups(bool faults) {
    const auto group_of = [](const Incident& one) {
      return one.fault ? static_cast<uint64_t>(*one.fault) : one.who;
    };
    std::set<uint64_t> present;
    for (const Incident& one : schedule().incidents) {
      if (IsFault(one) == faults) present.insert(group_of(one));
    }
    std::vector<uint64_t> groups(present.begin(), present.end());
    RemoveParts(groups, out_of_time_, [&](const std::vector<uint64_t>& rest) {
      const auto drops = [&](const Incident& one) {
        return IsFault(one) == faults &&
               !std::binary_search(rest.begin(), rest.end(), group_of(one));
      };
      if (Drop(drops)) groups = rest;
    });
  }

  void DropRanges(bool faults, size_t most_parts) {
    const auto select = [&](bool wanted) {
      std::vector<Incident> list = schedule().incidents;
      std::erase_if(list, [&](const Incident& one) { return IsFault(one) != wanted; });
      return list;
    };
    std::vector<Incident> list = select(faults);
    const auto attempt = [&](const std::vector<Incident>& rest) {
      Schedule candidate = schedule();
      candidate.incidents = select(!faults);
      candidate.incidents.insert(candidate.incidents.end(), rest.begin(), rest.end());
      SortByTime(&candidate);
      if (Attempt(candidate, tries_)) list = select(faults);
    };
    RemoveParts(list, out_of_time_, attempt, most_parts);
  }

  // Some kinds have no incidents, but change what a crash or a clock does.
  void DropUnusedKinds() {
    FaultSet used;
    for (const Incident& one : schedule().incidents) {
      if (one.fault) used.Add(*one.fault);
    }
    const auto allow = [&](FaultSet allowed) {
      RunOptions candidate = best_;
      candidate.allowed = allowed;
      return Try(candidate, 0);
    };
    if (allow(used) || !allow(DrawConfig(best_).faults)) return;
    for (int i = 0; i < kFaultKinds && !out_of_time_(); ++i) {
      FaultSet fewer = best_.allowed;
      fewer.Remove(static_cast<FaultKind>(i));
      if (!used.Has(static_cast<FaultKind>(i)) && fewer != best_.allowed) allow(fewer);
    }
  }

  // All but the first of the tries have new latencies.
  bool Attempt(const Schedule& schedule, int tries, Duration extra_time = 0) {
    RunOptions candidate = best_;
    candidate.schedule = schedule;
    return Attempt(std::move(candidate), tries, extra_time);
  }
  bool Attempt(RunOptions candidate, int tries, Duration extra_time = 0) {
    for (; tries > 0 && !out_of_time_(); --tries) {
      if (Try(candidate, extra_time)) return true;
      candidate.schedule->jitter = ++jitters_;
    }
    return false;
  }

  bool Try(const RunOptions& candidate, Duration extra_time) {
    const Duration before = LengthOf(result_.schedule);
    const Duration saved = before - std::min(before, LengthOf(*candidate.schedule));
    const Duration expected =
        result_.virtual_time.value - std::min(saved, result_.virtual_time.value);
    const Micros until(expected + expected / 4 + kLaterFailure + extra_time);
    RunResult result = RunSeed(candidate, nullptr, {.until = until});
    if (!result.violation || result.violation->oracle != result_.violation->oracle) return false;
    best_ = candidate;
    // The recording lacks what came after the violation, but need not replay to the microsecond.
    RunOptions trimmed = candidate;
    trimmed.schedule = result.schedule;
    result_ = std::move(result);
    if (trimmed.schedule->incidents.size() == candidate.schedule->incidents.size() &&
        trimmed.schedule->phases == candidate.schedule->phases) {
      return true;
    }
    const RunResult again = RunSeed(trimmed, nullptr, {.until = result_.virtual_time + kSecond});
    if (again.violation && again.violation->oracle == result_.violation->oracle) best_ = trimmed;
    return true;
  }

  const OutOfTime& out_of_time_;
  RunOptions best_;
  RunResult result_;  // of best_
  int coarse_tries_ = 1, tries_ = 1;
  uint64_t jitters_ = 0;
};

}  // namespace

RunOptions ShrinkRun(const RunOptions& failing, const OutOfTime& out_of_time) {
  return RunShrinker(failing, out_of_time).Shrink();
}

}  // namespace jfs::sim
