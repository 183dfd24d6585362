#ifndef OS_THREAD_H_
#define OS_THREAD_H_

#include <cstddef>
#include <functional>
#include <optional>
#include <thread>

#include "absl/functional/function_ref.h"

// For threads that a server starts while it serves. Its clients can bring it to the limit of
// threads, where the constructor of std::thread throws, and that would end the process.
namespace jfs::os {

// Returns nothing, and drops `task`, if the system has no thread for it.
[[nodiscard]] std::optional<std::thread> TryStartThread(std::move_only_function<void()> task);

// The same for a thread that nobody joins.
[[nodiscard]] bool TryStartDetached(std::move_only_function<void()> task);

// Calls `work` for each job below `jobs`, on at most `threads` threads, which are numbered from 0.
// Meanwhile, the caller's thread calls `waiting` five times a second. If no thread can be started,
// it does the work itself.
void RunInParallel(size_t jobs, size_t threads,
                   absl::FunctionRef<void(size_t job, size_t thread)> work,
                   absl::FunctionRef<void()> waiting);

}  // namespace jfs::os

#endif  // OS_THREAD_H_
