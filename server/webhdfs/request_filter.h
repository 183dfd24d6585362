#ifndef SERVER_WEBHDFS_REQUEST_FILTER_H_
#define SERVER_WEBHDFS_REQUEST_FILTER_H_

#include <string>
#include <vector>

#include "net/hdfs/result.h"
#include "net/host_list.h"
#include "net/http/message.h"
#include "net/trusted_hosts.h"

namespace jfs::webhdfs {

// Decides who may use WebHDFS at all. Permissions of files come later. The reasons are in
// docs/internals/decisions/0018-webhdfs.md.
class RequestFilter {
 public:
  struct Options {
    net::HostList hosts;  // besides this machine
    // What clients may call this server, besides "localhost" and numeric addresses.
    std::vector<std::string> names;
  };
  explicit RequestFilter(const Options& options) : names_(options.names), hosts_(options.hosts) {}

  // Returns a SecurityException that says what to do, or nothing if the request may go on.
  Result<void> Check(const net::HttpRequest& request) const;

 private:
  bool IsOwnName(const std::string& host) const;

  const std::vector<std::string> names_;
  const net::TrustedHosts hosts_;
};

// Returns whether a program on this machine has made the request for itself. A proxy has not.
bool IsFromThisMachine(const net::HttpRequest& request);

}  // namespace jfs::webhdfs

#endif  // SERVER_WEBHDFS_REQUEST_FILTER_H_
