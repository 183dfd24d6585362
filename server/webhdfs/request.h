#ifndef SERVER_WEBHDFS_REQUEST_H_
#define SERVER_WEBHDFS_REQUEST_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/hdfs/result.h"

// What a client of WebHDFS asks for. Nothing here knows the operations.
namespace jfs::webhdfs {

inline constexpr std::string_view kPrefix = "/webhdfs/v1";

// Returns whether this path of a URL belongs to WebHDFS.
bool IsWebHdfs(std::string_view path);

// The rule of a NameNode, but a digit may come first. It keeps out "root/x" and "root@x", which the
// masters would shorten.
bool IsUserName(std::string_view name);

// All texts are decoded, and are UTF-8 without NUL. A parameter that is absent has no value here.
struct Request {
  std::string path;  // absolute
  std::string op;    // in upper case
  std::string user;  // "dr.who" if the client names nobody, as with a NameNode

  std::optional<int64_t> offset, length, new_length, block_size, replication;
  std::optional<int64_t> modification_time, access_time, names_quota, space_quota;
  std::optional<uint32_t> permission, unmasked_permission;
  std::optional<bool> overwrite, recursive, create_parent;
  std::optional<bool> no_redirect;
  std::optional<bool> data;  // this is the second step of an operation with contents

  // All parameters. The names are in lower case.
  std::map<std::string, std::vector<std::string>, std::less<>> parameters;
  // Returns the first value of a parameter, or an empty text.
  std::string text(std::string_view name) const;

  friend bool operator==(const Request&, const Request&) = default;
};

// Parses the path and the query of a URL, which may be any bytes. Failures are
// IllegalArgumentExceptions. REQUIRES: the path IsWebHdfs.
Result<Request> ParseRequest(std::string_view target);

// Returns the path and the query of a URL for `path` and `parameters` of the request.
std::string FormatTarget(const Request& request);

// Returns the failure for a parameter with a wrong value.
Failure RefuseParameter(std::string_view name, std::string_view why);

}  // namespace jfs::webhdfs

#endif  // SERVER_WEBHDFS_REQUEST_H_
