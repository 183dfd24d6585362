#ifndef CORE_NS_RECOVERY_UPGRADE_H_
#define CORE_NS_RECOVERY_UPGRADE_H_

#include "absl/status/status.h"

#include "core/kv/state_store.h"

namespace jfs::ns {

// Gives the state from a backup the newest cluster version, whichever release wrote it, and whether
// or not its upgrade was finalized. A state of a later release is left for Namespace::Open to
// refuse.
//
// REQUIRES: no log entry of the old cluster will be applied to this state, and BeginLineage will.
absl::Status UpgradeBackup(kv::StateStore* store);

}  // namespace jfs::ns

#endif  // CORE_NS_RECOVERY_UPGRADE_H_
