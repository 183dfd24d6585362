#include "os/time_zone.h"

#include <sys/mman.h>

#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <initializer_list>
#include <string>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "os/posix.h"

namespace jfs::os {
namespace {

std::string BigEndianWords(std::initializer_list<int64_t> words) {
  std::string out;
  for (const int64_t word : words) Encoder(&out).U32(static_cast<uint32_t>(word));
  return out;
}

// Returns a zone file (RFC 8536) that begins standard time in 1970, and follows `rule` from then
// on.
std::string ZoneFileOf(const std::string& rule, int64_t offset, const std::string& abbreviation) {
  const auto header = [&](int transitions) {
    return "TZif2" + std::string(15, '\0') +
           BigEndianWords({0, 0, 0, transitions, 1, std::ssize(abbreviation) + 1});
  };
  const std::string type = BigEndianWords({offset}) + std::string(2, '\0') + abbreviation + '\0';
  return Concat(header(0), type, header(1), std::string(9, '\0'), type, "\n", rule, "\n");
}

}  // namespace

absl::TimeZone LoadLocalZone() {
  absl::TimeZone zone = absl::LocalTimeZone();
  const char* const variable = std::getenv("TZ");
  if (zone != absl::UTCTimeZone() || variable == nullptr) return zone;
  tzset();
  std::string rule = variable;
  if (daylight == 0) return absl::FixedTimeZone(static_cast<int>(-timezone));
  if (rule.find(',') == std::string::npos) rule += ",M3.2.0,M11.1.0";  // the C library's default
  // Abseil reads such a rule only from a file. It stays open, because zones are cached by name.
  const std::string file = ZoneFileOf(rule, -timezone, tzname[0]);
  const int fd = memfd_create("zone", MFD_CLOEXEC);
  const bool loaded = WriteAt(fd, 0, file.data(), file.size()) == 0 &&
                      absl::LoadTimeZone(Concat("/proc/self/fd/", fd), &zone);
  return loaded ? zone : absl::FixedTimeZone(static_cast<int>(-timezone));
}

absl::TimeZone LocalZone() {
  static const absl::TimeZone zone = LoadLocalZone();
  return zone;
}

}  // namespace jfs::os
