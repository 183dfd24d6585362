#ifndef CLI_RECOVERY_LOAD_WITH_PROGRESS_H_
#define CLI_RECOVERY_LOAD_WITH_PROGRESS_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"

#include "cli/common/print_json.h"
#include "cli/common/service.h"
#include "core/node/startup/offline_recovery.h"
#include "server/master/config/mirror_config.h"

namespace jfs::cli {

// Reads the value of --at, which may be empty or relative.
absl::StatusOr<mirror::RecoveryTarget> ParseMoment(const std::string& at);

// Returns how to load a moment of the mirror in a bucket, without writing to it.
absl::StatusOr<master::MirrorConfig> ReadCloneConfig(const daemon::ConfigReader& reader,
                                                     const std::string& at);

// Calls master::LoadMirror. Shows the progress, and reports what was loaded.
absl::StatusOr<std::unique_ptr<node::OfflineRecovery>> LoadWithProgress(
    const ServiceFlags& flags, const master::MirrorConfig& mirror, const ns::SetLimits& limits,
    kv::StateStore* into, Findings* findings);

}  // namespace jfs::cli

#endif  // CLI_RECOVERY_LOAD_WITH_PROGRESS_H_
