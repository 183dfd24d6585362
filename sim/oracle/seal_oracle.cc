#include "sim/oracle/seal_oracle.h"

#include <utility>

#include "core/base/concat.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

void SealOracle::AfterChange(Micros now, const mirror::Fence& fence) {
  const std::optional<mirror::Fence> before = std::exchange(fence_, fence);
  const Duration quiet = now - std::exchange(changed_at_, now);
  if (!before) return;
  if (fence.revision != before->revision + 1) {
    Violate("seal", Concat("a writer has replaced a fence that it had not seen: ",
                           FormatFence(*before), "; by: ", FormatFence(fence)));
  }
  const bool seals = before->state == mirror::FenceState::kOpen && fence.state != before->state;
  if (seals && quiet < quiet_time_) {
    Violate("seal", Concat("the mirror is sealed ", quiet / kMillisecond,
                           " ms after its writer has changed the fence"));
  }
}

}  // namespace jfs::sim
