#ifndef CLI_COMMON_TARGET_H_
#define CLI_COMMON_TARGET_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "net/socket.h"

// Paths as users type them: jfs://namespace/path, jfs://host:port/path, /path, or a path that is
// relative to /user/NAME. The scheme may also be hdfs.
namespace jfs::cli {

struct Target {
  std::string namespace_name;           // empty: not given
  std::optional<net::HostPort> master;  // from jfs://host:port/path
  std::string path;   // absolute; no empty, "." or ".." names, and no '/' at the end
  std::string shown;  // as typed, for messages
  bool hdfs = false;  // it has that scheme, so it may mean another cluster
};

// Parses a path as `hadoop fs` does, with its errors as InvalidArgument. Relative paths begin in
// the home directory of `user`.
absl::StatusOr<Target> ParseTarget(std::string_view text, std::string_view user);

// Returns the error for hdfs://NAME if no configuration has a namespace of that name.
std::string NotOurNameservice(std::string_view name);

// Returns the path of a directory's entry. Also works for `shown`; below "." that is only the name.
std::string ChildOf(std::string_view directory, std::string_view name);
// Returns the directory that contains an absolute path. Returns "/" for "/".
std::string ParentOf(std::string_view path);
// Returns the last name of an absolute path, or an empty text for "/".
std::string_view NameOf(std::string_view path);

}  // namespace jfs::cli

#endif  // CLI_COMMON_TARGET_H_
