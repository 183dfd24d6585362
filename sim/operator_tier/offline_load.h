#ifndef SIM_OPERATOR_TIER_OFFLINE_LOAD_H_
#define SIM_OPERATOR_TIER_OFFLINE_LOAD_H_

#include "absl/status/status.h"

#include "core/kv/memory_store.h"
#include "core/node/startup/offline_recovery.h"
#include "sim/mirror_store/mirror_service.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Turns the configuration of a master that writes a mirror into one that loads it.
node::MirrorConfig ForLoading(node::MirrorConfig config, const mirror::RecoveryTarget& target,
                              bool clone);

// Loads a mirror into empty `rows` without masters, as the command line does. `process` is unique
// in the run. Call it on a simulated thread.
absl::Status LoadOffline(World* world, DecisionKey process, MirrorService* service,
                         node::MirrorConfig config, kv::MemoryStore* rows);

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_OFFLINE_LOAD_H_
