#include <string>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class FloodActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* /*dice*/) override {
    // No row of the retry cache is smaller than 64 bytes.
    constexpr uint64_t kMostCalls = Deployment::kRetryCacheShare / 64 + 1;
    const Micros began = cluster.site.world->now();
    const auto expect = [&](bool holds, const char* otherwise) {
      if (!holds && !cluster.faults.Excuses(began)) Violate("cost", otherwise);
    };
    const auto is_answered = [&](const char* user, const ns::CallId& id) {
      const auto plan = [](auto&) { return MasterGroup::Plan(ns::Mkdirs{"/forbidden"}); };
      return cluster.masters.AskAs({.user = Concat(user, began.value)}, id, plan).ok();
    };
    const ns::CallId first = cluster.masters.NextCallId();
    uint64_t calls = 0;
    for (ns::CallId id = first; calls < kMostCalls && is_answered("mallory", id); ++calls)
      id = cluster.masters.NextCallId();
    expect(calls < kMostCalls, "one user can fill the retry cache");
    expect(is_answered("mallory", first), "a full retry cache withholds the reply to a retry");
    expect(is_answered("bob", cluster.masters.NextCallId()), "one user's flood stops another user");
  }
};

}  // namespace

std::unique_ptr<Actor> MakeFloodActor() { return std::make_unique<FloodActor>(); }

}  // namespace jfs::sim
