#ifndef CORE_OTS_DATE_H_
#define CORE_OTS_DATE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace jfs::ots {

// Returns the x-ots-date of a request: UTC with milliseconds, 2024-05-06T07:08:09.123Z.
// `milliseconds` counts from 1970. REQUIRES: from 1970 to 9999.
std::string FormatRequestDate(int64_t milliseconds);
// Returns the x-ots-date of an answer. It has microseconds, but ours are always whole milliseconds.
std::string FormatResponseDate(int64_t milliseconds);

// Returns the seconds since 1970, or nothing if `text` is not such a date. Ignores the fraction,
// which may be absent, because one official client puts something else there.
std::optional<int64_t> ParseDateSeconds(std::string_view text);

}  // namespace jfs::ots

#endif  // CORE_OTS_DATE_H_
