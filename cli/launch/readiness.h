#ifndef CLI_LAUNCH_READINESS_H_
#define CLI_LAUNCH_READINESS_H_

#include <string>

#include "absl/status/status.h"

#include "cli/common/service.h"

namespace jfs::cli {

// Otherwise another cluster could answer in the place of the one that is about to start.
absl::Status CheckPortIsFree(const std::string& host, int port);

// Returns OK if a data server that is ready has sent the leader a heartbeat after `started`.
absl::Status CheckDataServerReady(ServiceFlags flags, const Service& service, WallMillis started);

}  // namespace jfs::cli

#endif  // CLI_LAUNCH_READINESS_H_
