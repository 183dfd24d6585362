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
  }

 private:
  static void MakeOpenDirectory(const Production& cluster, const std::string& path) {
    cluster.Require(ns::Mkdirs{.path = path, .mode = 0777});
  }

  uint64_t turns_ = 0;
};

}  // namespace

std::unique_ptr<Actor> MakeSubtreeActor() { return std::make_unique<SubtreeActor>(); }

}  // namespace jfs::sim
