#include "core/trash/checkpoint_name.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/time/civil_time.h"

namespace jfs::trash {
namespace {

constexpr char kFormat[] = "%y%m%d%H%M%S";

bool IsNumber(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), absl::ascii_isdigit);
}

}  // namespace

std::string NameCheckpoint(absl::Time time, absl::TimeZone zone) {
  return absl::FormatTime(kFormat, time, zone);
}

std::optional<absl::Time> ParseCheckpoint(std::string_view name, absl::TimeZone zone) {
  const size_t dash = name.find('-');
  if (dash != std::string_view::npos && !IsNumber(name.substr(dash + 1))) return std::nullopt;
  std::string digits(name.substr(0, dash));
  if (digits.size() == 10) digits += "00";
  if (digits.size() != 12 || !IsNumber(digits)) return std::nullopt;
  const auto field = [&](size_t i) { return (digits[2 * i] - '0') * 10 + digits[2 * i + 1] - '0'; };
  const absl::CivilSecond civil(2000 + field(0), field(1), field(2), field(3), field(4), field(5));
  // A month 13 would carry over to the year.
  const absl::TimeZone utc = absl::UTCTimeZone();
  if (NameCheckpoint(absl::FromCivil(civil, utc), utc) != digits) return std::nullopt;
  const absl::TimeZone::TimeInfo times = zone.At(civil);
  return std::max(times.pre, times.post);
}

}  // namespace jfs::trash
