#ifndef SERVER_MASTER_WEB_ROUTES_H_
#define SERVER_MASTER_WEB_ROUTES_H_

#include <memory>
#include <vector>

#include "core/block_manager/data_server_registry.h"
#include "net/http/status_server.h"
#include "net/jindo/proto/jindo.pb.h"
#include "server/master/config/config.h"
#include "server/webhdfs/redirector.h"

namespace jfs::master {

// Returns the options of a master's HTTP port. Beside the pages of every server, it has WebHDFS,
// the browser of the tree, and what Hadoop's tools ask a NameNode for.
net::StatusServer::Options MakeWebOptions(const Config& config,
                                          std::shared_ptr<webhdfs::Redirector> redirector);

// Returns what data servers need to serve WebHDFS under the rules of this master.
::jfs::jindo::WebHdfsProto DescribeWebHdfs(const Config& config);
// Returns those that do so now.
std::vector<webhdfs::Redirector::DataServer> ListWebServers(
    const blocks::DataServerRegistry& servers);

}  // namespace jfs::master

#endif  // SERVER_MASTER_WEB_ROUTES_H_
