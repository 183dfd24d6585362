#include "core/ots/date.h"

#include <array>

#include "absl/strings/str_format.h"

#include "core/base/civil_time.h"

namespace jfs::ots {
namespace {

std::string FormatSeconds(int64_t seconds) {
  const CivilTime time = ToCivilTime(seconds);
  return absl::StrFormat("%04d-%02d-%02dT%02d:%02d:%02d", time.year, time.month, time.day,
                         time.hour, time.minute, time.second);
}

// Reads a number of exactly `digits` digits at `at`, and moves `at` to its end. Returns -1 if there
// is none.
int64_t TakeDigits(std::string_view text, size_t digits, size_t* at) {
  int64_t number = 0;
  for (size_t i = 0; i < digits; ++i, ++*at) {
    if (*at >= text.size() || text[*at] < '0' || text[*at] > '9') return -1;
    number = number * 10 + (text[*at] - '0');
  }
  return number;
}

int64_t DaysInMonth(int64_t year, int64_t month) {
  constexpr std::array<int, 12> kDays = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
  const bool leap = (year % 4 == 0 && year % 100 != 0) || year % 400 == 0;
  return kDays[static_cast<size_t>(month - 1)] + (month == 2 && leap ? 1 : 0);
}

}  // namespace

std::string FormatRequestDate(int64_t milliseconds) {
  return FormatSeconds(milliseconds / 1000) + absl::StrFormat(".%03dZ", milliseconds % 1000);
}

std::string FormatResponseDate(int64_t milliseconds) {
  return FormatSeconds(milliseconds / 1000) + absl::StrFormat(".%03d000Z", milliseconds % 1000);
}

std::optional<int64_t> ParseDateSeconds(std::string_view text) {
  constexpr std::string_view kSeparators = "--T::";
  constexpr std::array<size_t, 6> kDigits = {4, 2, 2, 2, 2, 2};
  std::array<int64_t, 6> parts{};
  size_t at = 0;
  for (size_t i = 0; i < parts.size(); ++i) {
    parts[i] = TakeDigits(text, kDigits[i], &at);
    if (parts[i] < 0) return std::nullopt;
    if (i < kSeparators.size()) {
      if (at >= text.size() || text[at] != kSeparators[i]) return std::nullopt;
      ++at;
    }
  }
  if (at < text.size() && text[at] == '.') {
    const size_t first = ++at;
    while (at < text.size() && text[at] >= '0' && text[at] <= '9') ++at;
    if (at == first) return std::nullopt;
  }
  if (text.substr(at) != "Z") return std::nullopt;
  const auto [year, month, day, hour, minute, second] = parts;
  if (year < 1970 || month < 1 || month > 12 || day < 1 || day > DaysInMonth(year, month)) {
    return std::nullopt;
  }
  if (hour > 23 || minute > 59 || second > 60) return std::nullopt;
  return ToSeconds({year, month, day, hour, minute, second});
}

}  // namespace jfs::ots
