#include "net/hdfs/client/tree_walk.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <future>
#include <vector>

#include "core/base/concat.h"

namespace jfs::client {

bool WalkTree(FileSystem* fs, const std::string& path, const FileStatus& status,
              const TreeVisitor& visitor) {
  if (!visitor.visit(path, status)) return false;
  std::string after;
  for (uint32_t remaining = status.filetype() == FileStatus::IS_DIR ? 1 : 0; remaining > 0;) {
    const auto page = fs->ListPage(path, after, &remaining, visitor.with_locations);
    if (!page.ok()) visitor.fail(path, page.failure().message);
    if (!page.ok() || !page->has_value()) break;
    for (const FileStatus& child : **page) {
      after = child.path();
      if (after.empty()) return true;  // a file has replaced the directory
      if (!WalkTree(fs, Concat(path, path == "/" ? "" : "/", after), child, visitor)) return false;
    }
  }
  return true;
}

void RunInParallel(size_t jobs, size_t threads,
                   absl::FunctionRef<void(size_t job, size_t thread)> work,
                   absl::FunctionRef<void()> waiting) {
  std::atomic<size_t> next = 0;
  std::vector<std::future<void>> workers(std::min(threads, jobs));
  for (size_t thread = 0; thread < workers.size(); ++thread) {
    workers[thread] = std::async(std::launch::async, [&, thread] {
      for (size_t job = next++; job < jobs; job = next++) work(job, thread);
    });
  }
  for (const std::future<void>& worker : workers) {
    while (worker.wait_for(std::chrono::milliseconds(200)) != std::future_status::ready) waiting();
  }
}

}  // namespace jfs::client
