#ifndef SERVER_WEBHDFS_REDIRECTOR_H_
#define SERVER_WEBHDFS_REDIRECTOR_H_

#include <condition_variable>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "net/hdfs/client/file_system.h"
#include "net/http/message.h"
#include "net/trusted_hosts.h"
#include "server/webhdfs/request.h"

namespace jfs::webhdfs {

// Chooses the data server to which a master sends a client for the data of a file. Thread-safe.
class Redirector {
 public:
  struct DataServer {
    std::string address, host_name;  // the first is numeric
    uint16_t port = 0;
    bool https = false;
    bool healthy = true;
  };

  // Replaces the list of the data servers that serve WebHDFS.
  // `any`: some data server, with or without WebHDFS, is alive or expected back.
  void SetDataServers(std::vector<DataServer> servers, bool any);
  // Returns that flag. If it is false, waits a moment first, because a server may just have
  // started.
  bool AwaitAnyDataServer();

  // Returns the origin of a data server, as in "http://10.0.0.5:6104". Returns nothing if there is
  // none that would admit this client with the rights that it has here. Then the master serves it.
  std::optional<std::string> Choose(const net::HttpRequest& http, const Request& request);

  // Returns a delegation token with which the data server can act as the user of `fs`, or nothing
  // if the masters issue none. `identity` names that user: a token is reused for a few minutes,
  // because the masters have to store each one.
  std::optional<std::string> FindToken(const std::string& identity, client::FileSystem* fs);

 private:
  const net::TrustedHosts this_machine_{{.local = true}};
  std::mutex mutex_;  // guards all below
  std::condition_variable updated_;
  std::vector<DataServer> servers_;
  bool any_ = false;
  uint64_t rotation_ = 0;
  std::map<std::string, std::string> tokens_;
  Micros tokens_since_;
};

}  // namespace jfs::webhdfs

#endif  // SERVER_WEBHDFS_REDIRECTOR_H_
