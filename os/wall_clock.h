#ifndef OS_WALL_CLOCK_H_
#define OS_WALL_CLOCK_H_

#include <chrono>
#include <cstdint>

#include "core/base/time.h"

namespace jfs::os {

// Returns the time of day of this machine. It can jump in both directions. Any thread may call it.
inline WallMillis WallNow() {
  const auto since_epoch = std::chrono::system_clock::now().time_since_epoch();
  return WallMillis(static_cast<uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(since_epoch).count()));
}

}  // namespace jfs::os

#endif  // OS_WALL_CLOCK_H_
