#ifndef SIM_RELEASED_RELEASED_H_
#define SIM_RELEASED_RELEASED_H_

#include "absl/status/statusor.h"

#include "sim/master/master.h"

namespace jfs::sim {

// Returns what makes a master of the last release. WORKSPACE names the commit of that release.
// Unimplemented: this program does not have it.
//
// Such a master must get only calls that the release knows.
absl::StatusOr<MasterFactory> FindReleasedMaster();

}  // namespace jfs::sim

#endif  // SIM_RELEASED_RELEASED_H_
