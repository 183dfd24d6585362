#ifndef SIM_ORACLE_SEAL_ORACLE_H_
#define SIM_ORACLE_SEAL_ORACLE_H_

#include <optional>

#include "core/base/time.h"
#include "core/mirror/fence.h"

namespace jfs::sim {

// Checks each change of the mirror's fence, whatever the faults. A change continues the fence
// before it. And a recovery seals only a fence that has stood still.
class SealOracle {
 public:
  // `quiet_time` is the least true time that a recovery must wait.
  explicit SealOracle(Duration quiet_time) : quiet_time_(quiet_time) {}

  void AfterChange(Micros now, const mirror::Fence& fence);

 private:
  Duration quiet_time_;
  std::optional<mirror::Fence> fence_;
  Micros changed_at_;
};

}  // namespace jfs::sim

#endif  // SIM_ORACLE_SEAL_ORACLE_H_
