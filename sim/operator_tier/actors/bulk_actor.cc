#include <string>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"

namespace jfs::sim {
namespace {

class BulkActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    // A turn costs as much as a whole run. The limits on bytes begin with the finalization.
    if (!dice->Percent(20) || cluster.masters.state().cluster_version() < ns::kVersion050) return;
    cluster.masters.AbandonModel();  // it does not know those limits
    const std::string top = Concat("/bulk", ++turns_), tree = top + "/tree";
    cluster.MakeSnapshottable(top);
    cluster.Require(ns::Mkdirs{tree});
    if (dice->Percent(50)) {
      InheritLongNames(cluster, tree, dice);
    } else {
      SetLargeAttributes(cluster, tree, dice);
    }
    if (dice->Percent(50)) cluster.Require(ns::CreateSnapshot{top, "before"});
    cluster.Require(ns::Delete{tree, true});
    Sleep(kSecond);  // its rows are removed in the background
    cluster.DeleteSnapshots(top);
    cluster.Require(ns::Delete{top, true});
  }

 private:
  // Any of these calls may be refused.
  static void InheritLongNames(const Production& cluster, std::string path, Dice* dice) {
    const uint64_t name_bytes = 1024 >> dice->Between(0, 4);
    for (char name = 'a'; name <= 'z'; ++name) {
      const ns::AclEntry entry{.scope = ns::AclScope::kDefault,
                               .name = std::string(name_bytes, name)};
      cluster.Call(ns::ModifyAclEntries{path, {entry}});
    }
    for (uint64_t levels = dice->Between(50, 200); levels > 0; --levels) path += "/d";
    cluster.Call(ns::Mkdirs{path});
  }

  static void SetLargeAttributes(const Production& cluster, const std::string& tree, Dice* dice) {
    constexpr uint64_t kPerInode = 32;
    const uint64_t count = dice->Between(200, 400);
    for (uint64_t i = 0; i < count; ++i) {
      const std::string path = Concat(tree, "/", i / kPerInode);
      if (i % kPerInode == 0) cluster.Require(ns::Mkdirs{path});
      cluster.Require(ns::SetXAttr{path, {{.name = Concat(i)}, std::string(16'000, 'v')}});
    }
  }

  uint64_t turns_ = 0;
};

}  // namespace

std::unique_ptr<Actor> MakeBulkActor() { return std::make_unique<BulkActor>(); }

}  // namespace jfs::sim
