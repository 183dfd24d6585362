#include <algorithm>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class ScheduleActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    constexpr ns::SnapshotSchedule kSchedule = {.every_seconds = 10, .keep = 2};
    const std::string directory = Concat(kActorHome, "/scheduled");
    // These calls do nothing if the schedule of the last turn is still there.
    cluster.MakeSnapshottable(directory);
    cluster.Require(ns::ScheduleSnapshots{directory, kSchedule});

    if (dice->Percent(15)) FlapClock(cluster, directory);

    const std::set<std::string> before = cluster.List(directory + "/.snapshot");
    cluster.faults.SleepUndisturbed((2 * kSchedule.every_seconds + 2) * kSecond);
    const std::set<std::string> after = cluster.List(directory + "/.snapshot");
    if (std::ranges::includes(before, after))
      Violate("progress", "a schedule takes no snapshot in two intervals");
    if (after.size() > kSchedule.keep) Violate("progress", "a schedule keeps too many snapshots");
    CheckAlert(cluster, kSchedule.every_seconds);
  }

 private:
  // The alert is silent now, and fires if no further snapshot is taken.
  static void CheckAlert(const Production& cluster, uint64_t every_seconds) {
    const ns::Namespace& state = cluster.masters.state();
    const WallMillis now = Deployment::TrueTime(*cluster.site.world);
    if (cluster.clock_stepped || cluster.faults.HasStruck(FaultKind::kClockStep) ||
        cluster.faults.Excuses(cluster.site.world->now()))
      return;
    if (state.schedule_lag(now).overdue > every_seconds ||
        state.schedule_lag(now + 3000 * every_seconds).overdue < every_seconds)
      Violate("progress", "the alert for overdue schedules is wrong");
  }

  // It takes less than an interval.
  static void FlapClock(const Production& cluster, const std::string& directory) {
    constexpr int64_t kStepMillis = 200'000;
    Process& leader = cluster.masters.AwaitLeader();
    const raft::Term term = leader.status().raft.term;
    const Micros began = cluster.site.world->now();
    std::set<std::string> seen = cluster.List(directory + "/.snapshot");
    const size_t before = seen.size();
    cluster.clock_stepped = true;
    for (int step = 0; step < 6; ++step) {
      leader.clock().StepWall(step % 2 == 0 ? kStepMillis : -kStepMillis);
      Sleep(kSecond);
      seen.merge(cluster.List(directory + "/.snapshot"));
    }
    if (seen.size() > before + 2 && !cluster.faults.Excuses(began) &&
        cluster.masters.AwaitLeader().status().raft.term == term)
      Violate("progress", "a flapping clock pushes out the snapshots of a schedule");
  }
};

}  // namespace

std::unique_ptr<Actor> MakeScheduleActor() { return std::make_unique<ScheduleActor>(); }

}  // namespace jfs::sim
