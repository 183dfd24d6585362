#include "cli/fs/text/timestamp.h"

#include <time.h>

#include <algorithm>

namespace jfs::cli {
namespace {

// Takes a number of `width` digits from the front. If `width` is 0, takes all digits, at least one.
std::optional<int> TakeNumber(size_t width, std::string_view* text) {
  constexpr size_t kMost = 9;  // so that the number fits an int
  size_t digits = 0;
  while (digits < text->size() && (*text)[digits] >= '0' && (*text)[digits] <= '9') ++digits;
  if (width > 0 ? digits < width : digits == 0 || digits > kMost) return std::nullopt;
  const size_t taken = width > 0 ? width : digits;
  int value = 0;
  for (size_t i = 0; i < taken; ++i) value = value * 10 + ((*text)[i] - '0');
  text->remove_prefix(taken);
  return value;
}

std::optional<int64_t> MillisOf(tm parts) {
  parts.tm_isdst = -1;
  const time_t seconds = mktime(&parts);
  return static_cast<int64_t>(seconds) * 1000;
}

}  // namespace

std::optional<int64_t> ParseTouchTime(std::string_view text) {
  const auto year = TakeNumber(4, &text);
  const auto month = year ? TakeNumber(2, &text) : std::nullopt;
  const auto day = month ? TakeNumber(0, &text) : std::nullopt;
  if (!day || !text.starts_with(':')) return std::nullopt;
  text.remove_prefix(1);
  const auto hour = TakeNumber(2, &text);
  const auto minute = hour ? TakeNumber(2, &text) : std::nullopt;
  const auto second = minute ? TakeNumber(0, &text) : std::nullopt;
  if (!second) return std::nullopt;
  tm parts = {};
  parts.tm_year = *year - 1900;
  parts.tm_mon = *month - 1;
  parts.tm_mday = *day;
  parts.tm_hour = *hour;
  parts.tm_min = *minute;
  parts.tm_sec = *second;
  return MillisOf(parts);
}

}  // namespace jfs::cli
