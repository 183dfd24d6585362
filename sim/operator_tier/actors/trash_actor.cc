#include <variant>

#include "core/base/concat.h"
#include "core/trash/checkpoint_name.h"
#include "core/trash/trash_emptier.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class TrashActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    if (dice->Percent(20)) cluster.MakeSnapshottable(kSharedRoot);
    const bool shared = cluster.List("/").contains(kSharedRoot + 1);
    trash_ = shared ? Concat(kSharedRoot, "/.Trash/ann") : Concat(kActorHome, "/.Trash");
    cluster.Require(ns::Mkdirs{Concat(kActorHome, "/junk")});
    for (const std::string& name : cluster.List(kActorHome)) {
      if (name != ".Trash" && dice->Percent(60)) MoveToTrash(cluster, name);
    }
    if (!dice->Percent(70)) return;
    if (moved_ % 3 == 0) BlockCheckpointNames(cluster);
    AwaitEmptied(cluster);
  }

 private:
  // A snapshottable directory has one trash for all users.
  static constexpr char kSharedRoot[] = "/project";
  static constexpr Duration kKeep = 10 * kSecond;

  static absl::Time ReadClock(const Production& cluster) {
    return absl::FromUnixMillis(
        static_cast<int64_t>(Deployment::TrueTime(*cluster.site.world).value));
  }

  void MoveToTrash(const Production& cluster, const std::string& name) {
    const ns::Rename2 move{.source = Concat(kActorHome, "/", name),
                           .target = Concat(trash_, "/Current/", name, "-", ++moved_),
                           .to_trash = true};
    cluster.Require(ns::Mkdirs{trash_ + "/Current"});
    cluster.faults.Await("a move to the trash", [&] {
      cluster.DeleteSnapshots(move.source);
      // It cannot go into another snapshottable directory.
      if (trash_.starts_with(kSharedRoot)) cluster.Call(ns::AllowSnapshots{move.source, false});
      last_moved_ = cluster.site.world->now();
      return cluster.Call(move).code == ns::Code::kOk;
    });
  }

  // The user has taken the names that the next checkpoint would get.
  void BlockCheckpointNames(const Production& cluster) const {
    for (int seconds = 0; seconds < 7; ++seconds) {
      const absl::Time time = ReadClock(cluster) + absl::Seconds(seconds);
      cluster.Require(
          ns::Mkdirs{Concat(trash_, "/", trash::NameCheckpoint(time, absl::TimeZone()), "/own")});
    }
  }

  void AwaitEmptied(const Production& cluster) const {
    trash::TrashEmptier emptier({.keep = absl::Microseconds(kKeep),
                                 .round_interval = absl::Seconds(5),
                                 .snapshot_trash = true},
                                ReadClock(cluster));
    const bool has_news = !cluster.List(trash_ + "/Current").empty();
    for (int seconds = 0; !cluster.List(trash_).empty(); ++seconds) {
      if (seconds > 60) {
        const auto events = emptier.TakeEvents();
        Violate("progress", events.empty() ? "the trash is not emptied" : events.back().text);
      }
      for (auto call = emptier.Tick(ReadClock(cluster), {1}); call.has_value();) {
        const node::ClientReply reply{
            .reply = std::visit([&](const auto& one) { return cluster.Call(one); }, call->request)};
        const kv::View& rows = cluster.masters.AwaitLeader().node().rows();
        call = emptier.OnReply(ReadClock(cluster), reply, &rows);
      }
      cluster.faults.SleepUndisturbed(kSecond);
    }
    if (has_news && cluster.site.world->now() < last_moved_ + kKeep)
      Violate("trash", "the trash is emptied too early");
  }

  std::string trash_;  // of this turn
  Micros last_moved_;
  uint64_t moved_ = 0;
};

}  // namespace

std::unique_ptr<Actor> MakeTrashActor() { return std::make_unique<TrashActor>(); }

}  // namespace jfs::sim
