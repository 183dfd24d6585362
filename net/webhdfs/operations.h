#ifndef NET_WEBHDFS_OPERATIONS_H_
#define NET_WEBHDFS_OPERATIONS_H_

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "net/client/answer.h"
#include "net/client/file_system.h"
#include "net/http/exchange.h"
#include "net/webhdfs/request.h"

// The operations of WebHDFS. They run on a worker's thread, and wait for masters and data servers.
namespace jfs::net::webhdfs {

struct Call {
  const Request& request;
  std::string origin;      // of this server, as the client calls it: "http://master-1:8104"
  client::FileSystem* fs;  // calls as the user of the request
  HttpExchange* exchange;
};

// The whole answer, or nothing if the operation has sent it through the exchange.
using Result = client::Answer<std::optional<HttpResponse>>;

struct Operation {
  std::string_view method, name;
  Result (*run)(const Call& call);
};

std::span<const Operation> ListReadingOperations();
std::span<const Operation> ListChangingOperations();
std::span<const Operation> ListContentOperations();
std::span<const Operation> ListTokenOperations();

inline Result Succeed(HttpResponse response) { return std::optional(std::move(response)); }
// Returns an answer without a body, or the failure.
inline Result Conclude(const client::Outcome& failed) {
  return failed.has_value() ? Result(*failed) : Succeed({.type = "application/octet-stream"});
}

}  // namespace jfs::net::webhdfs

#endif  // NET_WEBHDFS_OPERATIONS_H_
