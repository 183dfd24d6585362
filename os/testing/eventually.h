#ifndef OS_TESTING_EVENTUALLY_H_
#define OS_TESTING_EVENTUALLY_H_

#include <chrono>
#include <thread>

namespace jfs {

// How long a test waits for something that should happen at once. Machines can be slow.
inline constexpr std::chrono::seconds kTimeout{30};

// Waits until `condition` is true. Returns false if that takes too long.
template <typename Condition>
bool Eventually(const Condition& condition) {
  const auto end = std::chrono::steady_clock::now() + kTimeout;
  while (!condition()) {
    if (std::chrono::steady_clock::now() > end) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
  return true;
}

}  // namespace jfs

#endif  // OS_TESTING_EVENTUALLY_H_
