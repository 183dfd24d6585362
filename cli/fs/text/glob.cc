#include "cli/fs/text/glob.h"

#include <optional>

#include "core/base/concat.h"
#include "net/hdfs/client/java_text.h"

namespace jfs::cli {

struct GlobPattern::Node {
  enum class Kind : uint8_t { kCharacter, kAnyOne, kAnyMany, kClass, kAlternatives };
  struct Range {
    char32_t first, last;
  };
  Kind kind = Kind::kCharacter;
  char32_t character = 0;
  bool negated = false;       // for a class
  std::vector<Range> ranges;  // for a class
  std::vector<Sequence> alternatives;
};

namespace {

using GlobNode = GlobPattern::Node;
using Sequence = GlobPattern::Sequence;
using GlobKind = GlobNode::Kind;

// Returns an error in the words of the regular-expression library that Hadoop uses.
Failure Illegal(std::string_view what, size_t at, std::string_view pattern) {
  return IoFailure(Concat("Illegal file pattern: error parsing regexp: ", what, " at pos ", at,
                          ": `", pattern, "`"));
}

class GlobParser {
 public:
  explicit GlobParser(std::string_view pattern)
      : pattern_(pattern), text_(client::DecodeUtf8(pattern)) {}

  // Parses up to the end of the text. Within braces, stops at the ',' or '}' that ends an
  // alternative.
  Result<void> ParseSequence(bool in_braces, Sequence* out) {
    while (at_ < text_.size()) {
      const char32_t c = text_[at_];
      if (in_braces && (c == ',' || c == '}')) return {};
      ++at_;
      GlobNode node;
      switch (c) {
        case '\\':
          if (at_ == text_.size()) return Illegal("Missing escaped character", at_, pattern_);
          node.character = text_[at_++];
          break;
        case '*':
          node.kind = GlobKind::kAnyMany;
          wildcard_ = true;
          break;
        case '?':
          node.kind = GlobKind::kAnyOne;
          wildcard_ = true;
          break;
        case '[':
          wildcard_ = true;
          JFS_RETURN_IF_FAILED(ParseClass(&node));
          break;
        case '{':
          wildcard_ = true;
          JFS_RETURN_IF_FAILED(ParseAlternatives(&node));
          break;
        default:
          node.character = c;
          break;
      }
      out->push_back(std::move(node));
    }
    return {};
  }
  bool wildcard() const { return wildcard_; }

 private:
  Result<void> ParseClass(GlobNode* node) {
    node->kind = GlobKind::kClass;
    if (at_ < text_.size() && (text_[at_] == '^' || text_[at_] == '!')) {
      node->negated = true;
      ++at_;
    }
    bool first = true;
    for (; at_ < text_.size(); first = false) {
      char32_t c = text_[at_++];
      if (c == ']' && !first) return {};
      if (c == '[') return Illegal("Unclosed character class", at_ - 1, pattern_);
      if (c == '\\') {
        if (at_ == text_.size()) return Illegal("Missing escaped character", at_, pattern_);
        c = text_[at_++];
      }
      GlobNode::Range range = {c, c};
      if (at_ + 1 < text_.size() && text_[at_] == '-' && text_[at_ + 1] != ']') {
        range.last = text_[at_ + 1];
        at_ += 2;
      }
      node->ranges.push_back(range);
    }
    return Illegal("Unclosed character class", text_.size(), pattern_);
  }

  Result<void> ParseAlternatives(GlobNode* node) {
    node->kind = GlobKind::kAlternatives;
    while (at_ <= text_.size()) {
      Sequence alternative;
      JFS_RETURN_IF_FAILED(ParseSequence(/*in_braces=*/true, &alternative));
      node->alternatives.push_back(std::move(alternative));
      if (at_ == text_.size()) break;
      if (text_[at_++] == '}') return {};
    }
    return Illegal("Unclosed group", text_.size(), pattern_);
  }

  const std::string_view pattern_;
  const std::u32string text_;
  size_t at_ = 0;
  bool wildcard_ = false;
};

bool InClass(const GlobNode& node, char32_t c) {
  for (const GlobNode::Range& range : node.ranges) {
    if (range.first <= c && c <= range.last) return !node.negated;
  }
  return node.negated;
}

// The rest of a pattern: a sequence from some position on, and what follows after it.
struct Rest {
  const Sequence* nodes = nullptr;
  size_t at = 0;
  const Rest* then = nullptr;
};

// The recursion is limited by the length of the name (255 bytes) and the depth of the braces.
bool MatchesRest(const Rest& rest, std::u32string_view name) {
  if (rest.at == rest.nodes->size()) {
    return rest.then == nullptr ? name.empty() : MatchesRest(*rest.then, name);
  }
  const GlobNode& node = (*rest.nodes)[rest.at];
  const Rest next = {.nodes = rest.nodes, .at = rest.at + 1, .then = rest.then};
  switch (node.kind) {
    case GlobKind::kCharacter:
      return !name.empty() && name[0] == node.character && MatchesRest(next, name.substr(1));
    case GlobKind::kAnyOne:
      return !name.empty() && MatchesRest(next, name.substr(1));
    case GlobKind::kClass:
      return !name.empty() && InClass(node, name[0]) && MatchesRest(next, name.substr(1));
    case GlobKind::kAnyMany:
      for (size_t taken = 0; taken <= name.size(); ++taken) {
        if (MatchesRest(next, name.substr(taken))) return true;
      }
      return false;
    case GlobKind::kAlternatives:
      for (const Sequence& alternative : node.alternatives) {
        if (MatchesRest({.nodes = &alternative, .at = 0, .then = &next}, name)) return true;
      }
      return false;
  }
  return false;
}

struct Outer {
  size_t open = 0;
};

Failure EscapeAtEnd(const std::string& pattern) {
  return IoFailure(Concat("Illegal file pattern: An escaped character does not present for glob ",
                          pattern, " at ", pattern.size()));
}

// Returns the first outermost pair of braces from `offset` on that contains a '/', or that follows
// a pair with a '/'.
Result<std::optional<Outer>> OuterBracesWithSlash(const std::string& pattern, size_t offset) {
  size_t depth = 0;
  size_t open = 0;
  bool slash = false;
  for (size_t i = offset; i < pattern.size(); ++i) {
    switch (pattern[i]) {
      case '\\':
        if (++i == pattern.size()) return EscapeAtEnd(pattern);
        break;
      case '{':
        if (depth++ == 0) open = i;
        break;
      case '}':
        if (depth > 0 && --depth == 0 && slash) return std::optional(Outer{open});
        break;
      case '/':
        if (depth > 0) slash = true;
        break;
      default:
        break;
    }
  }
  return std::optional<Outer>();
}

}  // namespace

Result<GlobPattern> GlobPattern::Parse(std::string_view pattern) {
  GlobParser parser(pattern);
  Sequence nodes;
  JFS_RETURN_IF_FAILED(parser.ParseSequence(/*in_braces=*/false, &nodes));
  GlobPattern out;
  out.nodes_ = std::make_shared<const Sequence>(std::move(nodes));
  out.has_wildcard_ = parser.wildcard();
  return out;
}

bool GlobPattern::Matches(std::string_view name) const {
  return MatchesRest({.nodes = nodes_.get()}, client::DecodeUtf8(name));
}

Result<std::vector<std::string>> ExpandBraces(const std::string& path_pattern) {
  struct Pending {
    std::string text;
    size_t offset;
  };
  std::vector<Pending> pending = {{path_pattern, 0}};  // the next one is the last
  std::vector<std::string> out;
  while (!pending.empty()) {
    const Pending one = std::move(pending.back());
    pending.pop_back();
    JFS_ASSIGN_OR_FAIL(const std::optional<Outer> braces,
                       OuterBracesWithSlash(one.text, one.offset));
    if (!braces.has_value()) {
      out.push_back(one.text);
      continue;
    }
    const size_t open = braces->open;
    const std::string prefix = one.text.substr(0, open);
    std::vector<std::string> alternatives(1);
    size_t depth = 0;
    size_t i = open;
    for (; i < one.text.size(); ++i) {
      const char c = one.text[i];
      if (c == '{' && depth++ == 0) continue;
      if (c == '}' && --depth == 0) break;
      if (c == ',' && depth == 1) {
        alternatives.emplace_back();
        continue;
      }
      if (c == '\\') ++i;
      alternatives.back() += one.text[i];
    }
    const std::string suffix = one.text.substr(i + 1);
    for (auto it = alternatives.rbegin(); it != alternatives.rend(); ++it) {
      pending.push_back({Concat(prefix, *it, suffix), prefix.size()});
    }
  }
  return out;
}

std::string Unescape(std::string_view text) {
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\' && i + 1 < text.size()) ++i;
    out += text[i];
  }
  return out;
}

}  // namespace jfs::cli
