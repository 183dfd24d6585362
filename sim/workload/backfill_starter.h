#ifndef SIM_WORKLOAD_BACKFILL_STARTER_H_
#define SIM_WORKLOAD_BACKFILL_STARTER_H_

#include "sim/cluster/call_source.h"
#include "sim/workload/loyal_reader.h"
#include "sim/world/world.h"

namespace jfs::sim {

// An operator who watches the cluster, and begins one backfill at a given time.
class BackfillStarter : public CallSource {
 public:
  BackfillStarter(const World* world, Micros at) : world_(world), at_(at) {}

  Call Make(uint64_t) override {
    if (world_->now() < at_) return LoyalReader().Make(0);
    at_ = kNever;
    ns::Command command;
    command.caller = {.user = "hdfs", .groups = {"supergroup"}, .superuser = true};
    command.operation = ns::BeginBackfill{};
    return command;
  }
  void Answered(const ns::Reply*) override {}

 private:
  const World* world_;
  Micros at_;
};

}  // namespace jfs::sim

#endif  // SIM_WORKLOAD_BACKFILL_STARTER_H_
