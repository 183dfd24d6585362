#include "server/daemon/units.h"

#include <algorithm>
#include <charconv>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"

#include "core/base/concat.h"

namespace jfs::daemon {
namespace {

// Both return 0 for an unknown suffix.
uint64_t MillisOfSuffix(std::string_view suffix) {
  constexpr std::pair<std::string_view, uint64_t> kSuffixes[] = {
      {"ms", 1}, {"s", 1000}, {"m", 60'000}, {"min", 60'000}, {"h", 3'600'000}, {"d", 86'400'000}};
  for (const auto& [name, millis] : kSuffixes) {
    if (name == suffix) return millis;
  }
  return 0;
}

uint64_t BytesOfSuffix(std::string_view suffix) {
  const std::string lower = absl::AsciiStrToLower(std::string(suffix)), rest = lower.substr(1);
  const size_t power = std::string_view("kmgt").find(lower[0]);
  const bool known =
      power != std::string_view::npos && (rest.empty() || rest == "b" || rest == "ib");
  return known ? uint64_t{1024} << (10 * power) : 0;
}

}  // namespace

std::optional<uint64_t> ParseQuantity(std::string_view text, const Unit& unit) {
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc()) return std::nullopt;
  const std::string_view suffix = ToStd(
      absl::StripAsciiWhitespace(ToAbsl(text.substr(static_cast<size_t>(end - text.data())))));
  if (suffix.empty()) return number;
  const uint64_t factor = unit.millis == 0 ? BytesOfSuffix(suffix) : MillisOfSuffix(suffix);
  const uint64_t divisor = std::max<uint64_t>(unit.millis, 1);
  if (factor == 0 || number > UINT64_MAX / factor || number * factor % divisor != 0)
    return std::nullopt;
  return number * factor / divisor;
}

}  // namespace jfs::daemon
