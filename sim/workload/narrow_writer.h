#ifndef SIM_WORKLOAD_NARROW_WRITER_H_
#define SIM_WORKLOAD_NARROW_WRITER_H_

#include <cstdint>

#include "sim/cluster/call_source.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Works on only two files, under one name of a writer. So rights, ACLs, attributes, leases and
// renames meet on one file, which is rare for clients that use the whole tree.
class NarrowWriter : public CallSource {
 public:
  // Numbers 0 and 1 are two threads of one writer, and so on.
  NarrowWriter(const World* world, int number) : world_(world), number_(number) {}
  Call Make(uint64_t call) override;
  void Answered(const ns::Reply*) override {}

 private:
  const World* world_;
  int number_;
};

}  // namespace jfs::sim

#endif  // SIM_WORKLOAD_NARROW_WRITER_H_
