#include <algorithm>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class ScheduleActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* /*dice*/) override {
    constexpr ns::SnapshotSchedule kSchedule = {.every_seconds = 10, .keep = 2};
    const std::string directory = Concat(kActorHome, "/scheduled");
    // These calls do nothing if the schedule of the last turn is still there.
    cluster.MakeSnapshottable(directory);
    cluster.Require(ns::ScheduleSnapshots{directory, kSchedule});

    const std::set<std::string> before = cluster.List(directory + "/.snapshot");
    cluster.faults.SleepUndisturbed((2 * kSchedule.every_seconds + 2) * kSecond);
    const std::set<std::string> after = cluster.List(directory + "/.snapshot");
    if (std::ranges::includes(before, after))
      Violate("progress", "a schedule takes no snapshot in two intervals");
    if (after.size() > kSchedule.keep) Violate("progress", "a schedule keeps too many snapshots");
  }
};

}  // namespace

std::unique_ptr<Actor> MakeScheduleActor() { return std::make_unique<ScheduleActor>(); }

}  // namespace jfs::sim
