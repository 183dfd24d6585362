#ifndef SERVER_DAEMON_UNITS_H_
#define SERVER_DAEMON_UNITS_H_

#include <cstdint>
#include <optional>
#include <string_view>

namespace jfs::daemon {

// What the plain number of a key counts.
struct Unit {
  std::string_view name;  // as in "seconds"
  uint64_t millis = 0;    // 0: bytes
};
inline constexpr Unit kNoUnit = {}, kBytesUnit = {"bytes"}, kMillisUnit = {"milliseconds", 1},
                      kSecondsUnit = {"seconds", 1000}, kMinutesUnit = {"minutes", 60'000},
                      kHoursUnit = {"hours", 3'600'000};

// Reads a plain number, a size such as 128m or 2GiB, or a duration such as 90s or 7d. Returns
// nothing unless it is a whole number of `unit`.
std::optional<uint64_t> ParseQuantity(std::string_view text, const Unit& unit);

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_UNITS_H_
