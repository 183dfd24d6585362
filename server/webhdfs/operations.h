#ifndef SERVER_WEBHDFS_OPERATIONS_H_
#define SERVER_WEBHDFS_OPERATIONS_H_

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "core/base/concat.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"
#include "net/http/exchange.h"
#include "server/webhdfs/request.h"

// The operations of WebHDFS. They run on a worker's thread, and wait for masters and data servers.
namespace jfs::webhdfs {

struct Call {
  const Request& request;
  std::string origin;      // of this server, as the client calls it: "http://master-1:8104"
  client::FileSystem* fs;  // calls as the user of the request
  net::HttpExchange* exchange;
  // Returns the origin for the second step of an operation with data, and adds to its request what
  // that server needs.
  std::function<std::string(Request* next)> redirect;
  bool decrypts = false;  // the client does, if it gets the ciphertext and the EDEK
};

// The whole answer, or nothing if the operation has sent it through the exchange.
using OperationResult = Result<std::optional<net::HttpResponse>>;

struct Operation {
  std::string_view method, name;
  OperationResult (*run)(const Call& call);
};

std::span<const Operation> ListReadingOperations();
std::span<const Operation> ListChangingOperations();
std::span<const Operation> ListContentOperations();
std::span<const Operation> ListTokenOperations();
std::span<const Operation> ListSnapshotOperations();

inline Failure Miss(const Call& call, std::string_view parameter) {
  return Misuse(
      Concat("Required param ", parameter, " for op: ", call.request.op, " is null or empty"));
}

inline OperationResult Succeed(net::HttpResponse response) {
  return std::optional(std::move(response));
}
// Returns an answer without a body, or the failure.
inline OperationResult Conclude(const Result<void>& result) {
  JFS_RETURN_IF_FAILED(result);
  return Succeed({.type = "application/octet-stream"});
}

}  // namespace jfs::webhdfs

#endif  // SERVER_WEBHDFS_OPERATIONS_H_
