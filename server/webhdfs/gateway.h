#ifndef SERVER_WEBHDFS_GATEWAY_H_
#define SERVER_WEBHDFS_GATEWAY_H_

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "net/http/message.h"
#include "net/http/status_server.h"
#include "net/socket.h"
#include "server/webhdfs/identity.h"
#include "server/webhdfs/operations.h"
#include "server/webhdfs/redirector.h"
#include "server/webhdfs/request_filter.h"
#include "server/webhdfs/verified_tokens.h"

namespace jfs::webhdfs {

// Serves WebHDFS as an ordinary client of the masters and of the data servers. So it does not
// matter which master leads, and the masters check the user's permissions. Masters and data servers
// both have one.
class Gateway {
 public:
  struct Namespace {
    std::string name;
    std::vector<net::HostPort> masters;  // client addresses; at least one
  };
  struct Options {
    std::vector<Namespace> namespaces;  // the first one is for requests that name none
    RequestFilter::Options filter;
    GatewayAuth auth = {};
    // Null at a data server, which serves only the second step of the operations with data.
    std::shared_ptr<Redirector> redirector = nullptr;
    // At a data server: the Routers that a request may name in place of the masters.
    net::HostList routers = {};
  };
  explicit Gateway(const Options& options);

  // Returns a refusal, or the work. Never blocks. REQUIRES: the path IsWebHdfs.
  net::HttpRoute Route(const net::HttpRequest& request) const;
  // Does the same for `hdfs fsck`, with the same rules of access. See fsck_page.h.
  net::HttpRoute RouteFsck(const net::HttpRequest& request, bool lists_files) const;

 private:
  class Masters;
  // Finds the user and the namespace, and returns the work. `operation` may be a refusal.
  Result<net::HttpRoute> Dispatch(const net::HttpRequest& http, Request request,
                                  const Result<const Operation*>& operation) const;

  Result<std::shared_ptr<Masters>> FindMasters(const Request& request) const;

  const RequestFilter filter_;
  const GatewayAuth auth_;
  const std::shared_ptr<Redirector> redirector_;
  const std::shared_ptr<const net::TrustedHosts> routers_;
  const std::shared_ptr<VerifiedTokens> tokens_ = std::make_shared<VerifiedTokens>();
  std::vector<std::shared_ptr<Masters>> namespaces_;
};

// Returns the limits of an HTTP port that serves up to `max_requests` of WebHDFS at once, or fewer
// if this process may open few files.
net::StatusServer::Options MakePortLimits(size_t max_requests);

// Returns the answer of a server that does not serve WebHDFS, with the reason.
net::HttpResponse RefuseWebHdfs(std::string reason);

}  // namespace jfs::webhdfs

#endif  // SERVER_WEBHDFS_GATEWAY_H_
