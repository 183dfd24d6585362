#include <map>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class WatchActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    // After going back, the cluster may pass the positions of its readers before they resume.
    for (uint64_t left = dice->Between(1, 150); left > 0; --left)
      cluster.Require(ns::Mkdirs{Concat("/busy/", left)});
    cluster.Require(ns::Delete{"/busy", true});

    const std::set<std::string> existing = cluster.List("/watched");
    for (const auto& [name, position] : seen_) {
      if (!existing.contains(name) && Read(cluster, position + 1).first == position + 1)
        Violate("events", "a reader gets no gap, although a change that it has seen was undone");
    }
    WatchOneChange(cluster);
  }

 private:
  static ns::EventPage Read(const Production& cluster, uint64_t from) {
    return std::get<ns::EventPage>(cluster.Require(ns::ListEvents{from}));
  }

  void WatchOneChange(const Production& cluster) {
    const std::string name = Concat(seen_.size());
    const uint64_t from = Read(cluster, ns::ListEvents::kEnd).newest + 1;
    cluster.Require(ns::Mkdirs{"/watched/" + name});
    const ns::EventPage page = Read(cluster, from);
    if (page.first != from || page.events.empty()) Violate("events", "a new event is lost");
    seen_[name] = page.events.back().position;
  }

  std::map<std::string, uint64_t> seen_;  // the position at which each directory was created
};

}  // namespace

std::unique_ptr<Actor> MakeWatchActor() { return std::make_unique<WatchActor>(); }

}  // namespace jfs::sim
