#ifndef TOOLS_JINDO_FSCK_COMMAND_H_
#define TOOLS_JINDO_FSCK_COMMAND_H_

#include <string>
#include <vector>

#include "net/client/fsck.h"
#include "tools/jindo/service.h"

namespace jfs::tools {

// `jindo fs -fsck`: prints a report for each path. Returns 1 if one is corrupt, else 2 if one could
// not be checked, else 0. Sets the functions of `options` itself.
int Fsck(const ServiceFlags& flags, const std::vector<std::string>& paths,
         net::client::FsckOptions options);

}  // namespace jfs::tools

#endif  // TOOLS_JINDO_FSCK_COMMAND_H_
