#include "cli/fs/text/find_expression.h"

#include <deque>
#include <optional>

#include "core/base/concat.h"
#include "net/hdfs/client/java_text.h"

namespace jfs::cli {

struct FindExpression::Node {
  enum class Kind : uint8_t { kName, kNameAnyCase, kPrint, kPrintNul, kAnd };
  Kind kind = Kind::kPrint;
  std::string text;  // the pattern as it was typed
  std::optional<GlobPattern> pattern;
  std::shared_ptr<const Node> first, second;  // for kAnd
};

namespace {

using ExpressionNode = FindExpression::Node;
using ExpressionKind = ExpressionNode::Kind;
using NodePointer = std::shared_ptr<const ExpressionNode>;

NodePointer Leaf(ExpressionKind kind) {
  ExpressionNode node;
  node.kind = kind;
  return std::make_shared<const ExpressionNode>(std::move(node));
}

NodePointer And(NodePointer first, NodePointer second) {
  ExpressionNode node;
  node.kind = ExpressionKind::kAnd;
  node.first = std::move(first);
  node.second = std::move(second);
  return std::make_shared<const ExpressionNode>(std::move(node));
}

bool HasAction(const ExpressionNode& node) {
  if (node.kind == ExpressionKind::kAnd) return HasAction(*node.first) || HasAction(*node.second);
  return node.kind == ExpressionKind::kPrint || node.kind == ExpressionKind::kPrintNul;
}

// Returns the error where Hadoop's shell takes from an empty list and ends with a stack trace.
Failure Incomplete(std::string message) {
  return {.exception_class = "java.util.NoSuchElementException",
          .message = std::move(message),
          .misuse = true};
}

// Parses words from the front of *words, up to ")" or the end.
Result<NodePointer> ParseGroup(std::deque<std::string>* words) {
  // The expressions read so far, the latest first, and the number of "and"s that wait for operands.
  std::deque<NodePointer> primaries;
  size_t pending = 0;
  bool after_operator = true;  // then no "and" is implied before the next expression
  const auto join = [&]() -> Result<void> {
    for (; pending > 0; --pending) {
      if (primaries.size() < 2) return Incomplete("-a needs an expression on each side");
      NodePointer second = std::move(primaries[0]);
      NodePointer first = std::move(primaries[1]);
      primaries.erase(primaries.begin(), primaries.begin() + 2);
      primaries.push_front(And(std::move(first), std::move(second)));
    }
    return {};
  };
  while (!words->empty()) {
    const std::string word = std::move(words->front());
    words->pop_front();
    if (word == "(") {
      JFS_ASSIGN_OR_FAIL(NodePointer group, ParseGroup(words));
      primaries.push_back(std::move(group));
      after_operator = false;
      continue;
    }
    if (word == ")") break;
    if (word == "-a" || word == "-and") {
      JFS_RETURN_IF_FAILED(join());
      ++pending;
      after_operator = true;
      continue;
    }
    NodePointer leaf;
    if (word == "-print") {
      leaf = Leaf(ExpressionKind::kPrint);
    } else if (word == "-print0") {
      leaf = Leaf(ExpressionKind::kPrintNul);
    } else if (word == "-name" || word == "-iname") {
      if (words->empty()) return Incomplete(Concat(word, " needs a pattern after it"));
      ExpressionNode node;
      node.kind = word == "-name" ? ExpressionKind::kName : ExpressionKind::kNameAnyCase;
      node.text = std::move(words->front());
      words->pop_front();
      leaf = std::make_shared<const ExpressionNode>(std::move(node));
    } else {
      return IoFailure(Concat("Unexpected argument: ", word));
    }
    if (!after_operator) {
      JFS_RETURN_IF_FAILED(join());
      ++pending;
    }
    primaries.push_front(std::move(leaf));
    after_operator = false;
  }
  JFS_RETURN_IF_FAILED(join());
  return primaries.empty() ? Leaf(ExpressionKind::kPrint) : primaries.front();
}

// Parses the patterns, once the whole command line has been read.
Result<NodePointer> WithPatterns(const NodePointer& node) {
  if (node->kind == ExpressionKind::kAnd) {
    JFS_ASSIGN_OR_FAIL(const NodePointer first, WithPatterns(node->first));
    JFS_ASSIGN_OR_FAIL(const NodePointer second, WithPatterns(node->second));
    return And(first, second);
  }
  if (node->kind != ExpressionKind::kName && node->kind != ExpressionKind::kNameAnyCase)
    return node;
  ExpressionNode out = *node;
  Result<GlobPattern> pattern = GlobPattern::Parse(
      node->kind == ExpressionKind::kName ? node->text : client::ToLower(node->text));
  if (!pattern.ok()) {
    Failure failure = pattern.failure();
    constexpr std::string_view kPrefix = "Illegal file pattern: ";
    if (failure.message.starts_with(kPrefix)) failure.message.erase(0, kPrefix.size());
    failure.misuse = true;
    return failure;
  }
  out.pattern = *std::move(pattern);
  return std::make_shared<const ExpressionNode>(std::move(out));
}

bool ApplyNode(const ExpressionNode& node, std::string_view name, std::string_view shown,
               const std::function<void(std::string_view)>& print) {
  switch (node.kind) {
    case ExpressionKind::kAnd:
      return ApplyNode(*node.first, name, shown, print) &&
             ApplyNode(*node.second, name, shown, print);
    case ExpressionKind::kName:
      return node.pattern->Matches(name);
    case ExpressionKind::kNameAnyCase:
      return node.pattern->Matches(client::ToLower(name));
    case ExpressionKind::kPrint:
      print(Concat(shown, "\n"));
      return true;
    case ExpressionKind::kPrintNul:
      print(std::string(shown) + '\0');
      return true;
  }
  return false;
}

std::string Debug(const ExpressionNode& node) {
  switch (node.kind) {
    case ExpressionKind::kAnd:
      return Concat("and(", Debug(*node.first), ",", Debug(*node.second), ")");
    case ExpressionKind::kName:
      return Concat("name(", node.text, ")");
    case ExpressionKind::kNameAnyCase:
      return Concat("iname(", node.text, ")");
    case ExpressionKind::kPrint:
      return "print";
    case ExpressionKind::kPrintNul:
      return "print0";
  }
  return "";
}

}  // namespace

Result<FindExpression> FindExpression::Parse(const Arguments& words) {
  std::deque<std::string> rest(words.begin(), words.end());
  JFS_ASSIGN_OR_FAIL(NodePointer root, ParseGroup(&rest));
  NodePointer node = std::move(root);
  if (!HasAction(*node)) node = And(std::move(node), Leaf(ExpressionKind::kPrint));
  JFS_ASSIGN_OR_FAIL(NodePointer prepared, WithPatterns(node));
  return FindExpression(std::move(prepared));
}

void FindExpression::Apply(std::string_view name, std::string_view shown,
                           const std::function<void(std::string_view)>& print) const {
  ApplyNode(*root_, name, shown, print);
}

std::string FindExpression::DebugString() const { return Debug(*root_); }

}  // namespace jfs::cli
