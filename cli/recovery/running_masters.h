#ifndef CLI_RECOVERY_RUNNING_MASTERS_H_
#define CLI_RECOVERY_RUNNING_MASTERS_H_

#include <vector>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "net/socket.h"
#include "server/master/config/config.h"

// What a recovery asks the masters of `config`. With Kerberos, it uses the master's own keytab.
namespace jfs::cli {

// Returns the client addresses of the masters that do not run. FailedPrecondition if one runs and
// does not say that it is unused: it may have changes that the source of the recovery lacks.
absl::StatusOr<std::vector<net::HostPort>> CheckMastersAreUnused(const master::Config& config);

// Puts an unused cluster that takes writes into safe mode, since its first write would keep it from
// yielding. Then as CheckMastersAreUnused, because a write can have come first.
absl::StatusOr<std::vector<net::HostPort>> KeepMastersUnused(const master::Config& config);

// Returns whether a master listens at `address` within the pause of one that has yielded.
bool StartsSoon(const net::HostPort& address);

// Waits until a master serves the recovered state. DeadlineExceeded after `timeout`.
absl::Status AwaitRecoveredLeader(const master::Config& config, Duration timeout);

}  // namespace jfs::cli

#endif  // CLI_RECOVERY_RUNNING_MASTERS_H_
