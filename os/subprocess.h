#ifndef OS_SUBPROCESS_H_
#define OS_SUBPROCESS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/time.h"

// Other programs.
namespace jfs::os {

// Runs the program at the path arguments[0], without a shell, and returns its standard output. It
// is an error if its exit code is not 0. It is killed, with its children, if it takes longer than
// `timeout`, prints more than `max_bytes`, or outlives this process. Thread-safe.
absl::StatusOr<std::string> RunProgram(std::vector<std::string> arguments, Duration timeout,
                                       size_t max_bytes);

}  // namespace jfs::os

#endif  // OS_SUBPROCESS_H_
