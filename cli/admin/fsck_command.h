#ifndef CLI_ADMIN_FSCK_COMMAND_H_
#define CLI_ADMIN_FSCK_COMMAND_H_

#include <string>
#include <vector>

#include "cli/common/service.h"
#include "net/hdfs/client/fsck.h"

namespace jfs::cli {

// `nameraft fsck`: prints a report for each path. Returns 1 if one is corrupt, else 2 if one could
// not be checked, else 0. Sets the functions of `options` itself.
int Fsck(const ServiceFlags& flags, const std::vector<std::string>& paths,
         client::FsckOptions options);

}  // namespace jfs::cli

#endif  // CLI_ADMIN_FSCK_COMMAND_H_
