#ifndef SERVER_MASTER_ADMIN_LOAD_MIRROR_H_
#define SERVER_MASTER_ADMIN_LOAD_MIRROR_H_

#include <memory>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"

#include "core/node/startup/offline_recovery.h"
#include "server/master/config/mirror_config.h"

namespace jfs::master {

// Runs a node::OfflineRecovery against the real store until it has finished, and returns it or its
// error. Unless `mirror.clone`, this seals the mirror. Calls `progress` at least once a second.
absl::StatusOr<std::unique_ptr<node::OfflineRecovery>> LoadMirror(
    MirrorConfig mirror, const ns::SetLimits& limits, Duration store_timeout, kv::StateStore* into,
    absl::FunctionRef<void(const node::OfflineRecovery&)> progress);

}  // namespace jfs::master

#endif  // SERVER_MASTER_ADMIN_LOAD_MIRROR_H_
