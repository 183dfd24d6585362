#ifndef CLI_HISTORY_RESTORE_WORKERS_H_
#define CLI_HISTORY_RESTORE_WORKERS_H_

#include <condition_variable>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "core/restore/client.h"
#include "os/thread_pool.h"

namespace jfs::cli {

// Runs the jobs of a restore in threads, each with its own connection. Call it from one thread.
class RestoreWorkers final : public restore::Workers {
 public:
  using Connect = std::function<std::unique_ptr<restore::Client>()>;
  // Is called by Submit and Wait, at least a few times each second. Its error ends the jobs.
  using Report = std::function<absl::Status(const restore::Counts& done)>;

  RestoreWorkers(size_t threads, const Connect& connect, Report report);

  absl::Status Submit(Job job) override;
  absl::StatusOr<restore::Counts> Wait() override;

 private:
  void Perform(const Job& job);
  // Returns the first error once at most `most` jobs are left.
  absl::Status AwaitJobs(size_t most, std::unique_lock<std::mutex>* lock);

  const size_t threads_;
  const Report report_;
  std::mutex mutex_;  // guards the next five
  std::condition_variable job_ended_;
  std::vector<std::unique_ptr<restore::Client>> idle_;
  size_t jobs_ = 0;
  restore::Counts done_;
  absl::Status error_;
  os::ThreadPool pool_;  // last: its destructor waits for the jobs
};

}  // namespace jfs::cli

#endif  // CLI_HISTORY_RESTORE_WORKERS_H_
