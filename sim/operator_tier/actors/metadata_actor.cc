#include <map>
#include <optional>
#include <string>
#include <variant>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/oracle/violation.h"
#include "sim/workload/generator.h"

namespace jfs::sim {
namespace {

class MetadataActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    World* const world = cluster.site.world;
    threads_.emplace(world);
    cluster.Require(ns::Mkdirs{.path = kRoot, .mode = 0777});
    for (uint64_t left = dice->Between(2, 4); left > 0; --left) {
      threads_->Spawn(
          [this, world, masters = &cluster.masters, number = ++clients_,
           own = Dice(world, dice->Next())] { RunClient(world, masters, number, own); });
    }
    Sleep(kSecond / 2);
  }

  void Finish(const Production& cluster) override {
    threads_.reset();
    cluster.faults.SleepUndisturbed(kSecond);  // for their last calls
  }

 private:
  static constexpr char kRoot[] = "/metadata";

  // It stays with these masters, also if they are replaced meanwhile.
  void RunClient(World* world, Deployment* masters, int number, Dice dice) {
    Generator generator(world, number, /*read_percent=*/35, /*mirrored=*/false, /*finalizes=*/false,
                        kRoot);
    const Duration longest_pause = kSecond >> dice.Between(0, 7);
    for (uint64_t left = dice.Between(10, 60), last = 0; left > 0; --left) {
      Sleep(dice.Between(0, longest_pause));
      const Call call = generator.Make(last = generator.NumberAfter(last));
      const auto* const command = std::get_if<ns::Command>(&call);
      const auto* const read = std::get_if<ns::ReadRequest>(&call);
      if (command == nullptr && read == nullptr) continue;  // leases do not expire here
      // Safe mode is the operator's business.
      if (command != nullptr && std::holds_alternative<ns::SetSafeMode>(command->operation)) return;
      if (read != nullptr && dice.Percent(50))
        ReadFromAnyMaster(world->now(), masters, *read, &dice);
      const auto plan = [&](auto&) {
        return read != nullptr ? MasterGroup::Plan(read->query)
                               : MasterGroup::Plan(command->operation);
      };
      const auto answer = masters->AskAs(read != nullptr ? read->caller : command->caller,
                                         masters->NextCallId(), plan);
      if (!answer.ok()) return;
      seen_[masters->number()] = answer->reply.position;
      generator.Answered(&answer->reply);
    }
  }

  void ReadFromAnyMaster(Micros now, Deployment* masters, const ns::ReadRequest& read, Dice* dice) {
    const Process& master = *masters->masters()[dice->Between(0, masters->masters().size() - 1)];
    if (!master.running()) return;
    const ns::Position seen = seen_[masters->number()];
    masters->Submit(
        master.id(), {.plan = read.query, .caller = read.caller, .sent = now, .seen = seen},
        [seen](const node::ClientReply* reply) {
          if (reply != nullptr && reply->by_follower && reply->reply.position < seen)
            Violate("follower-read", "a follower answers from before what its client has seen");
        });
  }

  int clients_ = 0;
  std::map<uint64_t, ns::Position> seen_;  // by cluster
  std::optional<Threads> threads_;
};

}  // namespace

std::unique_ptr<Actor> MakeMetadataActor() { return std::make_unique<MetadataActor>(); }

}  // namespace jfs::sim
