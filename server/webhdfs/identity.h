#ifndef SERVER_WEBHDFS_IDENTITY_H_
#define SERVER_WEBHDFS_IDENTITY_H_

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "net/hdfs/result.h"
#include "net/http/message.h"
#include "net/security/sasl.h"
#include "server/webhdfs/request.h"

namespace jfs::webhdfs {

struct GatewayAuth {
  bool required = false;  // the cluster has Kerberos
  // Null at a data server, which accepts only delegation tokens.
  security::SaslStarter kerberos = nullptr;  // authenticates with the principal of this master
  std::function<absl::StatusOr<std::string>(std::string_view principal)> find_user = nullptr;
};

// As whom the gateway calls the masters for a request. They check it.
struct Identity {
  std::string user;  // whose rights count
  // The rest is as in IpcClient::Options.
  std::string effective_name, real_name;
  security::SaslStarter auth = nullptr;
  std::string token = {};  // a delegation token that `user` comes from; only masters can verify it
};

// Returns nothing if the client has to authenticate first.
Result<std::optional<Identity>> Identify(const GatewayAuth& gateway, const net::HttpRequest& http,
                                         const Request& request);

}  // namespace jfs::webhdfs

#endif  // SERVER_WEBHDFS_IDENTITY_H_
