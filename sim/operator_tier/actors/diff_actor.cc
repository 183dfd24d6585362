#include <set>
#include <string>
#include <variant>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class DiffActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    const std::string root = Concat("/diff-", cluster.site.world->now().value);
    cluster.MakeSnapshottable(root);
    cluster.Require(ns::Mkdirs{.path = root + "/private", .mode = 0700});
    cluster.Require(ns::CreateSnapshot{root, "before"});
    const bool has_secret = dice->Percent(50);
    std::set<std::string> created;
    for (uint64_t left = dice->Between(1, 6); left > 0; --left) created.insert(Concat("new", left));
    if (has_secret) created.insert("private/secret");
    for (const std::string& name : created) cluster.Require(ns::Mkdirs{Concat(root, "/", name)});

    // The master goes through the pages in slices, between other calls.
    const ns::DiffSnapshots query{
        root,          "before", "", "", static_cast<uint32_t>(dice->Between(1, 4)),
        /*whole=*/true};
    std::set<std::string> found;
    const auto diff = std::get<ns::SnapshotDiff>(cluster.Require(query));
    for (const ns::SnapshotChange& change : diff.changes) {
      if (change.kind == ns::SnapshotChange::Kind::kCreated) found.insert(change.path);
    }
    if (found != created) Violate("files", "a snapshot diff lists other entries than were created");

    const auto of_user =
        cluster.masters.AskAs({.user = "bob"}, {}, [&](auto&) { return MasterGroup::Plan(query); });
    if (of_user.ok() && (of_user->reply.code == ns::Code::kOk) == has_secret) {
      Violate("files", has_secret ? "a snapshot diff reveals a name in an unreadable directory"
                                  : "a user gets no diff of readable directories");
    }
    cluster.DeleteSnapshots(root);
    cluster.Require(ns::Delete{root, true});
  }
};

}  // namespace

std::unique_ptr<Actor> MakeDiffActor() { return std::make_unique<DiffActor>(); }

}  // namespace jfs::sim
