#ifndef NET_WEBHDFS_GATEWAY_H_
#define NET_WEBHDFS_GATEWAY_H_

#include <memory>
#include <string>
#include <vector>

#include "net/http/message.h"
#include "net/http/status_server.h"
#include "net/socket.h"
#include "net/webhdfs/admission.h"
#include "net/webhdfs/identity.h"
#include "net/webhdfs/operations.h"

namespace jfs::net::webhdfs {

// Serves WebHDFS as an ordinary client of the masters and of the data servers. So it does not
// matter which master leads, and the masters check the user's permissions.
class Gateway {
 public:
  struct Namespace {
    std::string name;
    std::vector<HostPort> masters;  // client addresses; at least one
  };
  struct Options {
    std::vector<Namespace> namespaces;  // the first one is for requests that name none
    Admission::Options admission;
    GatewayLogin login = {};
  };
  explicit Gateway(const Options& options);

  // Returns a refusal, or the work. Never blocks. REQUIRES: the path IsWebHdfs.
  HttpRoute Route(const HttpRequest& request) const;
  // Does the same for `hdfs fsck`, with the same rules of access. See fsck_page.h.
  HttpRoute RouteFsck(const HttpRequest& request, bool lists_files) const;

 private:
  class Masters;
  // Finds the user and the namespace, and returns the work. `operation` may be a refusal.
  client::Answer<HttpRoute> Dispatch(const HttpRequest& http, Request request,
                                     const client::Answer<const Operation*>& operation) const;

  const Admission admission_;
  const GatewayLogin login_;
  std::vector<std::shared_ptr<Masters>> namespaces_;
};

// Returns the answer of a server that does not serve WebHDFS, with the reason.
HttpResponse RefuseWebHdfs(std::string reason);

}  // namespace jfs::net::webhdfs

#endif  // NET_WEBHDFS_GATEWAY_H_
