#ifndef SIM_OPERATOR_TIER_CALL_DRILL_H_
#define SIM_OPERATOR_TIER_CALL_DRILL_H_

#include <cstdint>

#include "core/base/planted_bug.h"
#include "core/base/random.h"
#include "core/kv/memory_store.h"
#include "sim/blocks/master_group.h"
#include "sim/namespace_tier/bad_state.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Gives a sample of one cluster's calls to a StateDrill, and to TryHostileCommands. Only this tier
// has states with real captures, extents and faults. The drills use copies, and change no event.
class CallDrill {
 public:
  // `number` is unique in the run.
  CallDrill(World* world, uint64_t number, PlantedBugs bugs);

  // `rows` are those of the master that is about to get the call. Throws a Violation.
  void OnCall(const kv::MemoryStore::Map& rows, WallMillis now, const ns::Caller& caller,
              const MasterGroup::Plan& call);

 private:
  World* const world_;
  const PlantedBugs bugs_;
  Random random_;
  const bool enabled_;
  KindSampler commands_{&random_}, queries_{&random_};
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_CALL_DRILL_H_
