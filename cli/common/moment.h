#ifndef CLI_COMMON_MOMENT_H_
#define CLI_COMMON_MOMENT_H_

#include <string>

#include "absl/time/time.h"

#include "core/base/time.h"

namespace jfs::cli {

// Turns a time such as "10 minutes ago" or "90s ago" into RFC 3339. Returns any other text as it
// is. Servers take only the result, because all of them must mean the same moment.
std::string ResolveRelativeTime(const std::string& text, absl::Time now);

// Returns a local time. Rounds up, so that --at with this text includes the moment.
std::string FormatSecond(WallMillis time);

}  // namespace jfs::cli

#endif  // CLI_COMMON_MOMENT_H_
