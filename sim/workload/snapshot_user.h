#ifndef SIM_WORKLOAD_SNAPSHOT_USER_H_
#define SIM_WORKLOAD_SNAPSHOT_USER_H_

#include <cstdint>

#include "sim/cluster/call_source.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Takes, reads, compares and deletes snapshots of /snap/0 and /snap/1, and moves files between them
// and /snap/2. No other client sets quotas there, whose usage the model would not know.
class SnapshotUser : public CallSource {
 public:
  SnapshotUser(const World* world, int number) : world_(world), number_(number) {}

  Call Make(uint64_t call) override;
  void Answered(const ns::Reply*) override {}

 private:
  const World* world_;
  const int number_;
};

}  // namespace jfs::sim

#endif  // SIM_WORKLOAD_SNAPSHOT_USER_H_
