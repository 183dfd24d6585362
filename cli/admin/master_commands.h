#ifndef CLI_ADMIN_MASTER_COMMANDS_H_
#define CLI_ADMIN_MASTER_COMMANDS_H_

#include <cstdint>
#include <string_view>

#include "cli/admin/master_change.h"
#include "cli/common/service.h"

// The commands about the set of masters. Each returns its exit code.
namespace jfs::cli {

// Prints the set, or only hdfs-site.xml.
int ListMasters(const ServiceFlags& flags, bool hdfs_site);

// Begins the change unless it is under way or done, and prints its progress until it has ended. The
// masters go on with it if this command gives up after `wait_seconds`, or is interrupted.
int ChangeMasters(const ServiceFlags& flags, std::string_view command, const MasterChange& change,
                  uint64_t wait_seconds);

}  // namespace jfs::cli

#endif  // CLI_ADMIN_MASTER_COMMANDS_H_
