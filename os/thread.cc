#include "os/thread.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <semaphore>
#include <system_error>
#include <utility>
#include <vector>

namespace jfs::os {

std::optional<std::thread> TryStartThread(std::move_only_function<void()> task) {
  try {
    return std::thread(std::move(task));
  } catch (const std::system_error&) {
    return std::nullopt;
  }
}

bool TryStartDetached(std::move_only_function<void()> task) {
  std::optional<std::thread> thread = TryStartThread(std::move(task));
  if (thread.has_value()) thread->detach();
  return thread.has_value();
}

void RunInParallel(size_t jobs, size_t threads,
                   absl::FunctionRef<void(size_t job, size_t thread)> work,
                   absl::FunctionRef<void()> waiting) {
  std::atomic<size_t> next = 0;
  const auto take_jobs = [&](size_t thread) {
    for (size_t job = next++; job < jobs; job = next++) work(job, thread);
  };
  std::counting_semaphore<> finished(0);
  std::vector<std::thread> workers;
  while (workers.size() < std::min(threads, jobs)) {
    std::optional<std::thread> worker = TryStartThread([&, thread = workers.size()] {
      take_jobs(thread);
      finished.release();
    });
    if (!worker.has_value()) break;
    workers.push_back(*std::move(worker));
  }
  if (workers.empty()) take_jobs(0);
  for (size_t i = 0; i < workers.size(); ++i) {
    while (!finished.try_acquire_for(std::chrono::milliseconds(200))) waiting();
  }
  for (std::thread& worker : workers) worker.join();
}

}  // namespace jfs::os
