#ifndef CLI_ADMIN_MIRROR_ACCESS_H_
#define CLI_ADMIN_MIRROR_ACCESS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

#include "absl/status/statusor.h"

#include "cli/common/service.h"
#include "core/mirror/inspector.h"
#include "server/daemon/settings.h"

// For commands that read the mirror by themselves.
namespace jfs::cli {

// Reads the configuration file of a master. An error says what is missing.
absl::StatusOr<daemon::Settings> ReadMasterSettings(const ServiceFlags& flags);

// Opens the mirror that the configuration names. `on_read` gets the size of each response.
absl::StatusOr<std::unique_ptr<mirror::Inspector>> InspectMirror(
    const ServiceFlags& flags, std::function<void(uint64_t bytes)> on_read = [](uint64_t) {});
absl::StatusOr<std::unique_ptr<mirror::Inspector>> InspectMirror(
    const ServiceFlags& flags, const daemon::Settings& settings,
    std::function<void(uint64_t bytes)> on_read);

// Warns if a cluster is serving whose changes do not reach the mirror, for example after a restore.
// Masters that cannot be asked cause no warning: the mirror must be readable without them.
void WarnOfOutdatedMirror(std::string_view command, const ServiceFlags& flags);

}  // namespace jfs::cli

#endif  // CLI_ADMIN_MIRROR_ACCESS_H_
