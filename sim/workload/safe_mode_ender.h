#ifndef SIM_WORKLOAD_SAFE_MODE_ENDER_H_
#define SIM_WORKLOAD_SAFE_MODE_ENDER_H_

#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "sim/cluster/call_source.h"

namespace jfs::sim {

// The operator. It ends safe mode again and again until it is stopped.
class SafeModeEnder : public CallSource {
 public:
  Call Make(uint64_t) override {
    ns::Command command;
    command.caller.user = "hdfs";
    command.caller.groups = {"supergroup"};
    command.caller.superuser = true;
    command.operation = ns::SetSafeMode{false};
    return command;
  }
  void Answered(const ns::Reply*) override {}
};

}  // namespace jfs::sim

#endif  // SIM_WORKLOAD_SAFE_MODE_ENDER_H_
