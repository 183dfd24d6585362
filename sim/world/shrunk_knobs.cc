#include "sim/world/shrunk_knobs.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/hash.h"
#include "sim/world/dice.h"

namespace jfs::sim {

ShrunkKnobs::ShrunkKnobs(World* world, Probes* probes) : probes_(probes) {
  for (size_t i = 0; i < states_.size(); ++i) {
    const KnobInfo& knob = kKnobs[i];
    Dice dice(world, DecisionKey::Of(6700, Hash64(knob.text)));
    states_[i].value = knob.value;
    if (!dice.Fault(FaultKind::kSmallLimit, {1, 2}, i)) continue;
    const uint64_t most_units = dice.Percent(70) ? 2 : 8;
    states_[i].value = knob.unit * static_cast<uint32_t>(dice.Between(1, most_units));
    if (world->tracing()) world->Trace("!knob", Concat(knob.text, ": ", states_[i].value));
  }
  CHECK(simulated_knobs == nullptr);
  simulated_knobs = &states_;
}

ShrunkKnobs::~ShrunkKnobs() {
  simulated_knobs = nullptr;
  for (size_t i = 0; i < states_.size(); ++i)
    probes_->counts()[static_cast<size_t>(Probe::kCount) + i] += states_[i].reached;
}

}  // namespace jfs::sim
