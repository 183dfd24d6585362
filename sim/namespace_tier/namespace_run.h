#ifndef SIM_NAMESPACE_TIER_NAMESPACE_RUN_H_
#define SIM_NAMESPACE_TIER_NAMESPACE_RUN_H_

#include <cstdint>
#include <map>
#include <string>

#include "core/base/planted_bug.h"
#include "sim/world/world.h"

namespace jfs::sim {

// How often each outcome occurred. The keys are like "mkdirs true", "fsync ok" or "create
// IOException".
using OutcomeCounts = std::map<std::string, uint64_t>;

// Makes a run of the namespace alone. Random entries and reads go through three namespaces:
// core/ns, core/ns with restarts and read errors, and the model. Every reply is compared, and from
// time to time everything that they contain. Throws a Violation. `counts` can be null.
void RunNamespaceTier(World* world, PlantedBugs bugs, OutcomeCounts* counts = nullptr);

}  // namespace jfs::sim

#endif  // SIM_NAMESPACE_TIER_NAMESPACE_RUN_H_
