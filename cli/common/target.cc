#include "cli/common/target.h"

#include "cli/common/hadoop_path.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/hdfs/result.h"

namespace jfs::cli {

absl::StatusOr<Target> ParseTarget(std::string_view text, std::string_view user) {
  const Result<HadoopPath> parsed = HadoopPath::Parse(text);
  if (!parsed.ok()) return absl::InvalidArgumentError(parsed.failure().message);
  if (!parsed->scheme.empty() && parsed->scheme != "jfs" && parsed->scheme != "hdfs") {
    return absl::InvalidArgumentError(Concat("No FileSystem for scheme \"", parsed->scheme, "\""));
  }
  HadoopPath home;
  home.path = Concat("/user/", user);
  const HadoopPath path = parsed->QualifiedBy(home);
  if (const Result<void> result = CheckName(path); !result.ok()) {
    return absl::InvalidArgumentError(result.failure().message);
  }
  Target out{.path = path.path, .shown = std::string(text), .hdfs = parsed->scheme == "hdfs"};
  if (const std::string authority = path.authority.value_or("");
      authority.find(':') != std::string::npos) {
    JFS_ASSIGN_OR_RETURN(out.master, net::ParseHostPort(authority));
  } else {
    out.namespace_name = authority;
  }
  return out;
}

std::string NotOurNameservice(std::string_view name) {
  return Concat("hdfs://", name,
                " may be another cluster: give --conf with a file that has name=", name);
}

std::string ChildOf(std::string_view directory, std::string_view name) {
  if (directory == ".") return std::string(name);
  if (directory.ends_with('/')) return Concat(directory, name);
  return Concat(directory, "/", name);
}

std::string ParentOf(std::string_view path) {
  const size_t slash = path.rfind('/');
  return slash == 0 || slash == std::string_view::npos ? "/" : std::string(path.substr(0, slash));
}

std::string_view NameOf(std::string_view path) { return path.substr(path.rfind('/') + 1); }

}  // namespace jfs::cli
