#ifndef CLI_COMMON_HADOOP_PATH_H_
#define CLI_COMMON_HADOOP_PATH_H_

#include <optional>
#include <string>
#include <string_view>

#include "net/hdfs/result.h"

namespace jfs::cli {

// A path like Hadoop's class Path: [scheme:][//authority]path. Messages of the shell show paths in
// this form. It also decides which names the shell refuses.
struct HadoopPath {
  std::string scheme;                    // empty: none
  std::optional<std::string> authority;  // host, host:port or the name of a namespace
  std::string path;  // no "//", "." or "x/.."; a '/' at the end only for the root

  // Parses a path. Misuse if the text is empty, or if it has a scheme and a relative path.
  static Result<HadoopPath> Parse(std::string_view text);

  bool absolute() const { return path.starts_with('/'); }
  std::string ToString() const;
  // Returns the last name: "b" for "/a/b", empty for the root.
  std::string_view Name() const;
  // Returns the directory that contains the path, or nothing for the root.
  std::optional<HadoopPath> Parent() const;
  // Returns the path of an entry. `name` is taken literally.
  HadoopPath Child(std::string_view name) const;
  // Returns the absolute path. A relative path begins in `working_directory`. A missing scheme or
  // authority comes from there as well.
  HadoopPath QualifiedBy(const HadoopPath& working_directory) const;
  // Returns the key by which paths of one file system are sorted. Hadoop sorts by java.net.URI,
  // where a blank is %20 and so comes after '!'.
  std::u16string SortKey() const;
};

// Removes empty names, "." names, and each ".." with the name before it. ".." at the beginning
// stays.
std::string NormalizePath(std::string_view path);

// Returns the path of a URI, in which "%20" is a blank. Returns nothing if a '%' is not followed by
// two digits.
std::optional<std::string> DecodeUriPath(std::string_view text);

// Checks that the client of HDFS would send this path. Misuse if a name is ".." or contains a ':'.
Result<void> CheckName(const HadoopPath& qualified);

// The two parts of a typed path. The shell needs them to show the path again.
struct TypedPath {
  std::string prefix;  // "scheme://authority", or the part of it that is there
  std::string path;
};
TypedPath SplitTypedPath(std::string_view text);

}  // namespace jfs::cli

#endif  // CLI_COMMON_HADOOP_PATH_H_
