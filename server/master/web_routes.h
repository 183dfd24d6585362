#ifndef SERVER_MASTER_WEB_ROUTES_H_
#define SERVER_MASTER_WEB_ROUTES_H_

#include "net/http/status_server.h"
#include "server/master/config/config.h"

namespace jfs::master {

// Returns the options of a master's HTTP port. Beside the pages of every server, it has WebHDFS,
// the browser of the tree, and what Hadoop's tools ask a NameNode for.
net::StatusServer::Options MakeWebOptions(const Config& config);

}  // namespace jfs::master

#endif  // SERVER_MASTER_WEB_ROUTES_H_
