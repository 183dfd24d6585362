#ifndef CLI_ADMIN_ROUTINE_COMMANDS_H_
#define CLI_ADMIN_ROUTINE_COMMANDS_H_

#include <optional>
#include <string>

#include "cli/common/service.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

// What `hdfs dfsadmin` and `hdfs debug` do for quotas, safe mode, leases and upgrades. All print to
// standard output.
namespace jfs::cli {

Result<void> PrintQuota(client::FileSystem* fs, const std::string& directory, bool json);
Result<void> PrintOpenFiles(client::FileSystem* fs, const std::string& below, bool json);
// Waits until the file is closed.
Result<void> RecoverLease(client::FileSystem* fs, const std::string& file,
                          uint64_t timeout_seconds);

// These call the leader, because a follower answers for itself and changes nothing. They return the
// exit code. Without `enter`, safe mode stays as it is.
int SetSafeMode(const ServiceFlags& flags, std::optional<bool> enter);
int FinalizeUpgrade(const ServiceFlags& flags, bool force);

}  // namespace jfs::cli

#endif  // CLI_ADMIN_ROUTINE_COMMANDS_H_
