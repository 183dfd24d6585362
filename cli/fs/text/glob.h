#ifndef CLI_FS_TEXT_GLOB_H_
#define CLI_FS_TEXT_GLOB_H_

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "net/hdfs/result.h"

// Wildcards as Hadoop's shell expands them: * ? [abc] [a-z] [^abc] [!abc] {one,other}. A backslash
// before a character escapes it. Unlike in a Unix shell, a leading dot has no special meaning.
namespace jfs::cli {

// The pattern for one name of a path. Copies share the parsed form.
class GlobPattern {
 public:
  // Parses a pattern. Fails with "Illegal file pattern: ..." if a bracket or brace is not closed,
  // or if the text ends with a backslash.
  static Result<GlobPattern> Parse(std::string_view pattern);
  // Returns true if the pattern has a wildcard.
  bool has_wildcard() const { return has_wildcard_; }
  bool Matches(std::string_view name) const;

  struct Node;
  using Sequence = std::vector<Node>;

 private:
  std::shared_ptr<const Sequence> nodes_;
  bool has_wildcard_ = false;
};

// Expands braces with a '/' in them, because they concern more than one name. "/a/{b/c,d}" becomes
// "/a/b/c" and "/a/d". Other braces stay.
Result<std::vector<std::string>> ExpandBraces(const std::string& path_pattern);

// Removes the backslashes that escape characters.
std::string Unescape(std::string_view text);

}  // namespace jfs::cli

#endif  // CLI_FS_TEXT_GLOB_H_
