#include "net/security/principal_rules.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/security/principal.h"
#include "re2/re2.h"

namespace jfs::security {
namespace {

// Turns Java's text with $1 into that of RE2, with \1. `groups` is the greatest number allowed.
// With `escapes`, a backslash takes the next character as it is.
absl::StatusOr<std::string> ConvertTemplate(std::string_view text, int groups, bool escapes) {
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '$') {
      const size_t digits = text.substr(i + 1).find_first_not_of("0123456789");
      if (std::min(digits, text.size() - i - 1) != 1 || text[++i] - '0' > groups) {
        return absl::InvalidArgumentError(
            Concat("after a $ in '", text, "' must come one digit from 0 to ", groups));
      }
      out += {'\\', text[i]};
      continue;
    }
    if (escapes && text[i] == '\\' && ++i == text.size()) {
      return absl::InvalidArgumentError(Concat("'", text, "' ends with a backslash"));
    }
    out.append(text[i] == '\\' ? 2 : 1, text[i]);
  }
  return out;
}

absl::Status Compile(const std::string& pattern, std::optional<RE2>* out) {
  if (out->emplace(pattern, RE2::Quiet).ok()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      Concat("'", pattern, "' is no regular expression of RE2: ", (*out)->error()));
}

// Replaces all matches as Java does. RE2 would skip an empty match right behind another match.
std::string ReplaceMatches(const std::string& text, const RE2& from, const std::string& to,
                           bool all) {
  std::vector<re2::StringPiece> groups(1 + RE2::MaxSubmatch(to));
  const int count = static_cast<int>(groups.size());
  std::string out;
  size_t copied = 0, next = 0;
  while (next <= text.size() &&
         from.Match(text, next, text.size(), RE2::UNANCHORED, groups.data(), count)) {
    const auto begin = static_cast<size_t>(groups[0].data() - text.data());
    out.append(text, copied, begin - copied);
    from.Rewrite(&out, to, groups.data(), count);
    copied = next = begin + groups[0].size();
    if (!all) break;
    if (!groups[0].empty()) continue;
    do {
      ++next;
    } while (next < text.size() && (text[next] & 0xc0) == 0x80);  // inside a character of UTF-8
  }
  return out.append(text, copied);
}

}  // namespace

struct PrincipalRules::Rule {
  int parts = 0;       // 0: DEFAULT
  std::string format;  // with \0 for the realm, and \1 and \2 for the parts
  std::optional<RE2> filter, from;
  std::string to;
  bool replaces_all = false, lower_case = false;

  std::optional<std::string> Apply(const Principal& principal,
                                   std::string_view default_realm) const {
    if (parts == 0) {
      if (principal.realm != default_realm) return std::nullopt;
      return principal.name;
    }
    if (parts != (principal.host.empty() ? 1 : 2)) return std::nullopt;
    const std::string* const values[] = {&principal.realm, &principal.name, &principal.host};
    std::string out;
    for (size_t i = 0; i < format.size(); ++i) {
      if (format[i] == '\\' && format[++i] != '\\') {
        out += *values[format[i] - '0'];
      } else {
        out += format[i];
      }
    }
    if (filter.has_value() && !RE2::FullMatch(out, *filter)) return std::nullopt;
    if (from.has_value()) out = ReplaceMatches(out, *from, to, replaces_all);
    return lower_case ? absl::AsciiStrToLower(out) : out;
  }
};

absl::StatusOr<PrincipalRules> PrincipalRules::Parse(std::string_view text) {
  // Hadoop accepts an L behind DEFAULT, and ignores it.
  static const LazyRE2 default_shape = {R"(DEFAULT/?L?\s*)"};
  static const LazyRE2 rule_shape = {
      R"(RULE:\[([1-9]):([^\]]*)\](\([^)]*\))?(?:(s)/([^/]*)/([^/]*)/(g)?)?/?(L)?\s*)"};
  PrincipalRules out;
  re2::StringPiece rest = ToStd(absl::StripAsciiWhitespace(ToAbsl(text)));
  while (!rest.empty()) {
    const auto rule = std::make_shared<Rule>();
    out.rules_.push_back(rule);
    if (RE2::Consume(&rest, *default_shape)) continue;
    std::string format, filter, replaces, from, to, all, lower;
    if (!RE2::Consume(&rest, *rule_shape, &rule->parts, &format, &filter, &replaces, &from, &to,
                      &all, &lower)) {
      return absl::InvalidArgumentError(
          Concat("no rule begins at '", std::string(rest.substr(0, 60)),
                 "': write DEFAULT, or one like RULE:[2:$1@$0](nn@EXAMPLE.COM)s/.*/hdfs/"));
    }
    JFS_ASSIGN_OR_RETURN(rule->format, ConvertTemplate(format, rule->parts, /*escapes=*/false));
    if (!filter.empty()) {
      JFS_RETURN_IF_ERROR(Compile(filter.substr(1, filter.size() - 2), &rule->filter));
    }
    if (!replaces.empty()) {
      JFS_RETURN_IF_ERROR(Compile(from, &rule->from));
      JFS_ASSIGN_OR_RETURN(
          rule->to, ConvertTemplate(to, rule->from->NumberOfCapturingGroups(), /*escapes=*/true));
    }
    rule->replaces_all = !all.empty();
    rule->lower_case = !lower.empty();
  }
  return out;
}

absl::StatusOr<std::string> PrincipalRules::FindUser(std::string_view principal,
                                                     std::string_view default_realm) const {
  JFS_ASSIGN_OR_RETURN(const Principal parts, ParsePrincipal(principal));
  if (parts.realm.empty() && parts.host.empty()) return parts.name;
  for (size_t i = 0; i < rules_.size() && !parts.realm.empty(); ++i) {
    std::optional<std::string> user = rules_[i]->Apply(parts, default_realm);
    if (!user.has_value()) continue;
    if (user->empty() || user->find_first_of("/@") != std::string::npos) {
      return absl::InvalidArgumentError(
          Concat("Non-simple name '", *user, "' after auth_to_local rule number ", i + 1));
    }
    return *std::move(user);
  }
  return absl::NotFoundError(Concat("No rules applied to ", principal));
}

}  // namespace jfs::security
