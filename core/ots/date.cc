#include "core/ots/date.h"

#include "absl/time/time.h"

namespace jfs::ots {

std::string FormatRequestDate(int64_t milliseconds) {
  return absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", absl::FromUnixMillis(milliseconds),
                          absl::UTCTimeZone());
}

std::string FormatResponseDate(int64_t milliseconds) {
  return absl::FormatTime("%Y-%m-%dT%H:%M:%E6SZ", absl::FromUnixMillis(milliseconds),
                          absl::UTCTimeZone());
}

std::optional<int64_t> ParseDateSeconds(std::string_view text) {
  // Abseil alone would also take blanks, short fields and "infinite-future".
  constexpr std::string_view kShape = "0000-00-00T00:00:00";
  if (text.size() <= kShape.size() || text.find('Z') != text.size() - 1) return std::nullopt;
  for (size_t i = 0; i < kShape.size(); ++i) {
    if (kShape[i] == '0' && (text[i] < '0' || text[i] > '9')) return std::nullopt;
  }
  absl::Time time;
  if (!absl::ParseTime("%E4Y-%m-%dT%H:%M:%E*SZ", std::string(text), &time, nullptr) ||
      time < absl::UnixEpoch()) {
    return std::nullopt;
  }
  return absl::ToInt64Seconds(time - absl::UnixEpoch());
}

}  // namespace jfs::ots
