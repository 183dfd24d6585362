#include "cli/common/moment.h"

#include "absl/strings/str_replace.h"

#include "os/time_zone.h"
#include "server/daemon/units.h"

namespace jfs::cli {

std::string ResolveRelativeTime(const std::string& text, absl::Time now) {
  if (!text.ends_with(" ago")) return text;
  const std::string age = absl::StrReplaceAll(text, {{" ago", ""},
                                                     {"seconds", "s"},
                                                     {"second", "s"},
                                                     {"minutes", "m"},
                                                     {"minute", "m"},
                                                     {"hours", "h"},
                                                     {"hour", "h"},
                                                     {"days", "d"},
                                                     {"day", "d"}});
  const std::optional<uint64_t> seconds = daemon::ParseQuantity(age, daemon::kSecondsUnit);
  const bool has_unit = age.find_first_not_of("0123456789 ") != std::string::npos;
  if (!seconds.has_value() || !has_unit) return text;
  return absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", now - absl::Seconds(*seconds),
                          absl::UTCTimeZone());
}

std::string FormatSecond(WallMillis time) {
  return absl::FormatTime("%Y-%m-%d %H:%M:%S",
                          absl::FromUnixMillis(static_cast<int64_t>(time.value + 999)),
                          os::LocalZone());
}

}  // namespace jfs::cli
