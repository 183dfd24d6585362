#ifndef CORE_DATA_NODE_MAINTENANCE_GARBAGE_COLLECTOR_H_
#define CORE_DATA_NODE_MAINTENANCE_GARBAGE_COLLECTOR_H_

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "absl/status/status.h"

#include "core/data_node/context/context.h"

namespace jfs::blocks {

// Deletes objects in parallel batches. Returns one status for each.
std::vector<absl::Status> DeleteObjects(const Context& context, Volume* volume,
                                        std::span<const std::string> names);

// Deletes the objects that the masters list as garbage, as far as this cluster may (authority.h).
// The masters forget an object only when the store has confirmed its deletion. For one thread.
class GarbageCollector {
 public:
  explicit GarbageCollector(const Context& context) : context_(context) {}

  // Deletes all that is due in these volumes. An error does not stop the others.
  absl::Status Collect(const std::vector<uint32_t>& volumes);

 private:
  // What decides which objects are skipped.
  struct Conditions {
    Owner self;
    std::map<uint32_t, StoreRole> roles;  // of the volumes
    uint64_t holds = 0;
    friend bool operator==(const Conditions&, const Conditions&) = default;
  };

  Conditions Observe(const MasterState& master_state, const std::vector<uint32_t>& volumes,
                     uint64_t holds) const;
  absl::Status DeletePage(const MasterState& master_state, const ns::DeadObjects& page,
                          std::map<uint32_t, StoreRole>* roles);

  const Context& context_;
  // Garbage up to here is deleted or skipped. So objects that have to stay neither hide later ones,
  // nor are listed again and again.
  ns::DeadObjectId cursor_;
  Conditions conditions_;  // under which the cursor has moved
  bool holding_ = false;   // a hold keeps objects before the cursor
  bool retries_ = false;   // a deletion before the cursor has failed
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_MAINTENANCE_GARBAGE_COLLECTOR_H_
