#ifndef SIM_WORLD_DICE_H_
#define SIM_WORLD_DICE_H_

#include <cstdint>

#include "sim/world/world.h"

namespace jfs::sim {

// The decisions of one sequential actor, in their order. Never draw twice in the arguments of one
// call: compilers evaluate them in different orders.
class Dice {
 public:
  // `who` is unique in the run.
  Dice(World* world, DecisionKey who) : world_(world), who_(who) {}

  DecisionKey Next() { return DecisionKey(who_).Add(++draws_); }
  uint64_t Between(uint64_t low, uint64_t high) {
    return world_->Between(Stream::kWorkload, Next(), low, high);
  }
  bool Percent(uint64_t percent) { return Between(0, 99) < percent; }
  bool Fault(FaultKind kind, Ratio probability, uint64_t target = 0) {
    return world_->Fault(kind, Next(), probability, target);
  }

 private:
  World* world_;
  DecisionKey who_;
  uint64_t draws_ = 0;
};

}  // namespace jfs::sim

#endif  // SIM_WORLD_DICE_H_
