#ifndef OS_TIME_ZONE_H_
#define OS_TIME_ZONE_H_

#include "absl/time/time.h"

namespace jfs::os {

// Returns the time zone that the C library uses. absl::LocalTimeZone() silently takes UTC for a TZ
// in POSIX's form, such as PST8, and the trash would then expire hours early.
absl::TimeZone LocalZone();
// The same, but reads TZ again. For tests.
absl::TimeZone LoadLocalZone();

}  // namespace jfs::os

#endif  // OS_TIME_ZONE_H_
