#ifndef SIM_WORKLOAD_LOYAL_READER_H_
#define SIM_WORKLOAD_LOYAL_READER_H_

#include "sim/cluster/call_source.h"

namespace jfs::sim {

// Only reads. So it never notices that its master is cut off, and stays there as long as that one
// answers. Clients that write would go away before an old leader could tell them something old.
class LoyalReader : public CallSource {
 public:
  Call Make(uint64_t) override {
    ns::ReadRequest read;
    read.caller = {.user = "hdfs", .groups = {"supergroup"}, .superuser = true};
    read.query = ns::GetQuotaUsage{"/"};
    return read;
  }
  void Answered(const ns::Reply*) override {}
};

}  // namespace jfs::sim

#endif  // SIM_WORKLOAD_LOYAL_READER_H_
