#include <string>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class SubtreeActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    const std::string home = Concat("/subtree-", cluster.site.world->now().value);
    const std::string top = home + "/top";
    const uint64_t width = dice->Between(2, 4 * Deployment::kSubtreeRowsPerStep);
    for (const std::string& path : {home, top}) MakeOpenDirectory(cluster, path);
    for (uint64_t i = 0; i < width; ++i) MakeOpenDirectory(cluster, Concat(top, "/", i));
    const std::string locked = Concat(top, "/", dice->Between(0, width - 1));
    MakeOpenDirectory(cluster, locked + "/inner");

    // Nobody waits for the reply, so the next calls meet the check of its permissions.
    const node::CallHandle handle(UINT64_MAX - ++turns_);
    Process& leader = cluster.masters.AwaitLeader();
    leader.Take(node::ClientCommand{handle, {1, {.user = "eve"}, {}, ns::Delete{top, true}}});
    Sleep(dice->Between(0, kMillisecond));
    if (dice->Percent(20)) leader.Take(node::CancelCommands{{handle}});
    const bool came_first = cluster.Call(ns::SetPermission{locked, 0700}).code == ns::Code::kOk;
    Sleep(kSecond / 4);
    if (came_first && !cluster.List(locked).contains("inner"))
      Violate("files", "a user deletes a tree although one of its directories has become private");
    cluster.Require(ns::Delete{home, true});
    for (int round = 0; round < 3; ++round) Race(cluster, home, dice);
  }

 private:
  // Any change meets any check. The reference model compares the replies.
  static void Race(const Production& cluster, const std::string& home, Dice* dice) {
    const std::string top = home + "/top";
    const auto any_child = [&] { return Concat(top, "/", dice->Between(0, kWidth - 1)); };
    for (const std::string& path : {home, top}) MakeOpenDirectory(cluster, path);
    for (uint64_t i = 0; i < kWidth; ++i) {
      for (const char* const below : {"", "/inner"})
        MakeOpenDirectory(cluster, Concat(top, "/", i, below));
    }
    const bool snapshots = dice->Percent(25);
    if (snapshots) {
      cluster.MakeSnapshottable(home);
      cluster.Require(ns::CreateSnapshot{home, "s"});
    }
    const ns::Operation changes[] = {ns::SetPermission{any_child(), 0700},
                                     ns::SetPermission{any_child(), 01777},
                                     ns::SetPermission{top, 01777},
                                     ns::Rename2{any_child(), any_child() + "/moved"},
                                     ns::Rename2{any_child(), home + "/moved"},
                                     ns::Mkdirs{any_child() + "/a/b/c/d/e"},
                                     ns::Delete{any_child(), true},
                                     ns::Delete{top, true}};
    Threads callers(cluster.site.world);
    const auto send = [&](const ns::Caller& caller, const MasterGroup::Plan& call) {
      callers.Spawn([&cluster, caller, call, delay = dice->Between(0, kMillisecond)] {
        Sleep(delay);
        (void)cluster.masters.AskAs(caller, {}, [&](auto&) { return call; });
      });
    };
    for (int i = 0; i < 3; ++i) {
      send(MasterGroup::Superuser(), changes[dice->Between(0, std::size(changes) - 1)]);
      send({.user = "eve"}, ns::GetContentSummary{snapshots ? home + "/.snapshot/s/top" : top});
    }
    if (snapshots) send(MasterGroup::Superuser(), ns::DeleteSnapshot{home, "s"});
    if (dice->Percent(10)) Flood(cluster, top);
    send({.user = "eve"}, ns::Delete{top, true});
    while (!callers.empty()) Sleep(kSecond / 10);
    cluster.DeleteSnapshots(home);
    cluster.Require(ns::Delete{home, true});
  }

  // One user fills its queue of checks, and gives up on some. The others must still get replies.
  static void Flood(const Production& cluster, const std::string& top) {
    constexpr uint64_t kCalls = 300, kFirstHandle = UINT64_MAX / 2;
    Process& leader = cluster.masters.AwaitLeader();
    const ns::Caller mallory{.user = "mallory"};
    for (uint64_t i = 0; i < kCalls; ++i) {
      const node::CallHandle handle(kFirstHandle + i);
      leader.Take(node::ClientCommand{handle, {1, mallory, {}, ns::Delete{top, true}}});
    }
    leader.Take(node::CancelCommands{{node::CallHandle(kFirstHandle + 1)}});
  }

  static void MakeOpenDirectory(const Production& cluster, const std::string& path) {
    cluster.Require(ns::Mkdirs{.path = path, .mode = 0777});
  }

  static constexpr uint64_t kWidth = 2 * Deployment::kSubtreeRowsPerStep;

  uint64_t turns_ = 0;
};

}  // namespace

std::unique_ptr<Actor> MakeSubtreeActor() { return std::make_unique<SubtreeActor>(); }

}  // namespace jfs::sim
