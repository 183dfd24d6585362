#ifndef SIM_WORLD_SHRUNK_KNOBS_H_
#define SIM_WORLD_SHRUNK_KNOBS_H_

#include "core/base/knobs.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// While it exists, core/ has the limits of this run. Each small one is a fault, so the shrinker
// shows which of them a failure needs. In the end it adds the limits that were reached to the
// probes.
class ShrunkKnobs {
 public:
  ShrunkKnobs(World* world, Probes* probes);
  ~ShrunkKnobs();
  ShrunkKnobs(const ShrunkKnobs&) = delete;
  ShrunkKnobs& operator=(const ShrunkKnobs&) = delete;

 private:
  Probes* const probes_;
  KnobStates states_;
};

}  // namespace jfs::sim

#endif  // SIM_WORLD_SHRUNK_KNOBS_H_
