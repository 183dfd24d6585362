#include "sim/released/released.h"

namespace jfs::sim {

absl::StatusOr<MasterFactory> FindReleasedMaster() {
  return absl::UnimplementedError(
      "this program has no masters of the last release. Use bazel run //sim:nssim_mixed");
}

}  // namespace jfs::sim
