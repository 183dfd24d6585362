#include "sim/maintenance/maintenance.h"

#include <algorithm>
#include <utility>

#include "sim/maintenance/history_chore.h"
#include "sim/maintenance/trash_chore.h"
#include "sim/maintenance/zone_chore.h"

namespace jfs::sim {

void Maintenance::Start() {
  const RunConfig& config = setting_.cluster->config();
  // Other clients have smaller numbers.
  if (config.trash) Plan(2001, 30, std::make_unique<TrashChore>(&setting_));
  if (config.history) Plan(2003, 30, std::make_unique<HistoryChore>(&setting_));
  if (config.zones) Plan(2004, 40, std::make_unique<ZoneChore>(&setting_));
}

void Maintenance::Plan(uint64_t client, uint64_t most_calls, std::unique_ptr<Chore> chore) {
  Dice dice(setting_.world, DecisionKey::Of(6600, setting_.generation, client));
  const RunConfig& config = setting_.cluster->config();
  std::vector<Duration> times(dice.Between(most_calls / 3, most_calls));
  for (Duration& time : times) {
    time =
        dice.Between(0, setting_.generation == 0 ? config.safety_time : config.later_safety_time);
  }
  std::sort(times.begin(), times.end());
  Chore* const doer = chores_.emplace_back(std::move(chore)).get();
  // The calls that an earlier cluster has planned come here too.
  setting_.world->director().MakeCalls(
      client, times, [this, client, doer, made = std::make_shared<uint64_t>()](uint64_t call) {
        if (setting_.stopping) return;
        threads_.Spawn([this, client, doer, call, number = ++*made] {
          Dice own(setting_.world, DecisionKey::Of(6601, setting_.generation, client, call));
          doer->Do(number, &own);
        });
      });
}

}  // namespace jfs::sim
