#include "net/security/sasl.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"

namespace jfs::security {
namespace {

struct ProtectionName {
  std::string_view name;
  Protection protection;
};
constexpr ProtectionName kProtectionNames[] = {
    {"authentication", kAuthentication}, {"integrity", kIntegrity}, {"privacy", kPrivacy}};

}  // namespace

absl::StatusOr<Protections> ParseProtections(std::string_view text) {
  Protections out = 0;
  for (const absl::string_view part : absl::StrSplit(ToAbsl(text), ',')) {
    const std::string word = absl::AsciiStrToLower(absl::StripAsciiWhitespace(part));
    const auto* const found = std::ranges::find(kProtectionNames, word, &ProtectionName::name);
    if (found == std::end(kProtectionNames)) {
      return absl::InvalidArgumentError(
          Concat("'", word, "' is none of authentication, integrity and privacy"));
    }
    out |= found->protection;
  }
  return out;
}

std::string FormatProtections(Protections protections) {
  std::string out;
  for (const auto& [name, protection] : kProtectionNames) {
    if ((protections & protection) != 0) out += Concat(out.empty() ? "" : ",", name);
  }
  return out.empty() ? "none" : out;
}

}  // namespace jfs::security
