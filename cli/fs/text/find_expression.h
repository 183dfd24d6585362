#ifndef CLI_FS_TEXT_FIND_EXPRESSION_H_
#define CLI_FS_TEXT_FIND_EXPRESSION_H_

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cli/fs/text/command_arguments.h"
#include "cli/fs/text/glob.h"
#include "net/hdfs/result.h"

namespace jfs::cli {

// The expression of -find, which decides what happens to each path. It consists of -name PATTERN,
// -iname PATTERN, -print and -print0. Between them can be -a, -and, or nothing. A pattern follows
// glob.h and is compared with the last name of the path.
class FindExpression {
 public:
  // Parses an expression. Adds -print if there is no action. Parentheses work as in Hadoop's shell,
  // which ignores a group that follows another expression.
  static Result<FindExpression> Parse(const Arguments& words);

  // Applies the expression to one path. `print` gets the output of its actions.
  void Apply(std::string_view name, std::string_view shown,
             const std::function<void(std::string_view)>& print) const;

  // Returns a text for tests: "and(name(f*),print)".
  std::string DebugString() const;

  struct Node;

 private:
  explicit FindExpression(std::shared_ptr<const Node> root) : root_(std::move(root)) {}
  std::shared_ptr<const Node> root_;
};

}  // namespace jfs::cli

#endif  // CLI_FS_TEXT_FIND_EXPRESSION_H_
