#ifndef OS_MEMORY_LIMIT_H_
#define OS_MEMORY_LIMIT_H_

#include <cstdint>
#include <string>

namespace jfs::os {

// Returns the bytes that this process may use: the lowest limit of its cgroup, in version 1 or 2,
// and of those above it, or else the memory of the machine. Tests give another `root` for /proc and
// /sys.
uint64_t MemoryLimit(const std::string& root = "");

}  // namespace jfs::os

#endif  // OS_MEMORY_LIMIT_H_
