#include "sim/raft_tier/script.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/base/check.h"
#include "core/base/random.h"
#include "sim/raft_tier/group.h"
#include "sim/raft_tier/heal.h"

namespace jfs::sim::raft_tier {
namespace {

// The shrinker ends after so many random changes in a row that gain nothing.
constexpr int kVainChanges = 100'000;

// Less is simpler.
auto CostOf(const Script& script) {
  uint64_t actions = 0, settings = 0, numbers = 0;
  for (const Action& action : script.actions) {
    actions += IsFault(action.verb) ? 3 : 1;
    numbers += action.number;
  }
  for (const Setting& setting : ListSettings()) {
    settings += script.setup.*setting.field != Setup().*setting.field;
  }
  return std::tuple(actions, settings, numbers);
}

// Makes a change of a kind that the removal of single parts cannot make.
void ChangeAtRandom(Random& random, Script* script) {
  std::vector<Action>& actions = script->actions;
  if (actions.empty()) return;
  const auto first = actions.begin() + static_cast<ptrdiff_t>(random.Below(actions.size()));
  const auto end = first + static_cast<ptrdiff_t>(random.Between(1, actions.end() - first));
  const Action one = *first;
  switch (random.Below(8)) {
    case 0:
      actions.erase(first, end);
      break;
    case 1: {
      const auto involved = [&](const Action& a) {
        return a.node == one.node || a.other == one.node;
      };
      actions.erase(std::remove_if(first, end, involved), end);
      break;
    }
    case 2:
      std::rotate(first, first + 1, end);
      break;
    case 3:
      first->number /= 2;
      if (one.verb == Verb::kDuplicate) first->verb = Verb::kReceive;
      break;
    case 4: {
      const Setting& setting = ListSettings()[random.Below(ListSettings().size())];
      script->setup.*setting.field = Setup().*setting.field;
      break;
    }
    case 5:
      script->setup.instant_disks = 1;
      break;
    case 6:
      // Many actions matter only because time passes in them.
      *first = {.verb = Verb::kWait, .node = one.node, .number = 1000};
      break;
    default:
      actions.erase(first);
  }
}

}  // namespace

Played Play(const Script& script, const Subject& subject, Timeline* timeline) {
  Played played = {.script = {script.setup}};
  played.violation = CatchViolation([&] {
    Group group(script.setup, subject, timeline);
    for (const Action& action : script.actions) {
      played.script.actions.push_back(action);
      if (!group.Do(action)) played.script.actions.pop_back();
    }
    played.script.heals = script.heals;
    if (!script.heals) return;
    if (timeline != nullptr) timeline->Add({group.now(), Timeline::Kind::kFault, "", "faults end"});
    Heal(&group);
  });
  return played;
}

Script Shrink(const Script& script, const Subject& subject, const OutOfTime& out_of_time) {
  Played best = Play(script, subject, nullptr);
  CHECK(best.violation.has_value());
  // Takes an equally simple script too, because that may open a way to a simpler one.
  const auto attempt = [&](const Script& candidate) {
    Played played = Play(candidate, subject, nullptr);
    if (!played.violation || played.violation->oracle != best.violation->oracle) return;
    if (CostOf(played.script) <= CostOf(best.script)) best = std::move(played);
  };
  RemoveParts(best.script.actions, out_of_time, [&](const std::vector<Action>& actions) {
    attempt({best.script.setup, actions, best.script.heals});
  });
  Random random(0);
  for (int vain = 0; vain < kVainChanges && !out_of_time(); ++vain) {
    const auto before = CostOf(best.script);
    Script candidate = best.script;
    for (uint64_t left = random.Between(1, 3); left > 0; --left) ChangeAtRandom(random, &candidate);
    attempt(candidate);
    if (CostOf(best.script) < before) vain = 0;
  }
  return best.script;
}

}  // namespace jfs::sim::raft_tier
