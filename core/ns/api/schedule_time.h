#ifndef CORE_NS_API_SCHEDULE_TIME_H_
#define CORE_NS_API_SCHEDULE_TIME_H_

#include <cstdint>

#include "core/base/time.h"

namespace jfs::ns {

// Returns when the scheduled snapshot after one at `time` is due: at the next multiple of the
// interval. REQUIRES: every_seconds > 0.
inline WallMillis NextScheduledAfter(WallMillis time, uint32_t every_seconds) {
  const uint64_t interval = uint64_t{every_seconds} * 1000;
  return WallMillis((time.value / interval + 1) * interval);
}

}  // namespace jfs::ns

#endif  // CORE_NS_API_SCHEDULE_TIME_H_
