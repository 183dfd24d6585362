#ifndef SIM_MASTER_MASTER_H_
#define SIM_MASTER_MASTER_H_

#include <cstdint>
#include <memory>
#include <span>

#include "core/base/time.h"
#include "core/kv/state_store.h"
#include "core/node/io.h"
#include "core/node/node.h"
#include "core/raft/types.h"

namespace jfs::sim {

// The code that a simulated process runs: today's node::Node, or that of the last release. The
// functions mean what those of node::Node mean.
class Master {
 public:
  virtual ~Master() = default;

  virtual node::Output Start(Micros now) = 0;
  virtual node::Output Step(Micros now, WallMillis wall, std::span<const node::Input> inputs) = 0;
  virtual bool LeaseValid(Micros now) const = 0;
  // Returns the status after the last step. It is valid until the next one.
  virtual const node::NodeStatus& status() const = 0;
  // The entry is valid until the next call of any function.
  virtual const raft::Entry* entry(raft::LogIndex index) const = 0;
  // Returns null for a master of the last release. Oracles cannot look into its tree or its mirror,
  // and it has not made the promises that came later.
  virtual const node::Node* current() const = 0;
};

// Makes a master. The parameters are those of node::Node.
using MasterFactory = std::unique_ptr<Master> (*)(node::Config config, kv::StateStore* store,
                                                  Micros now, uint64_t seed);

std::unique_ptr<Master> MakeCurrentMaster(node::Config config, kv::StateStore* store, Micros now,
                                          uint64_t seed);

}  // namespace jfs::sim

#endif  // SIM_MASTER_MASTER_H_
