#ifndef CLI_ADMIN_OTHER_MASTERS_H_
#define CLI_ADMIN_OTHER_MASTERS_H_

#include <functional>
#include <vector>

#include "cli/admin/cluster_view.h"
#include "net/socket.h"

namespace jfs::cli {

// Asks these client addresses for their status, and returns one answer for each.
using AskForStatus = std::function<std::vector<StatusAnswer>(const std::vector<net::HostPort>&)>;

// Asks `given`. If their answers show that the cluster has more masters, asks these, too. So a
// command that knows one master sees the whole cluster.
std::vector<StatusAnswer> AskWholeCluster(const std::vector<net::HostPort>& given,
                                          const AskForStatus& ask);

}  // namespace jfs::cli

#endif  // CLI_ADMIN_OTHER_MASTERS_H_
