#include "cli/history/restore_workers.h"

#include <chrono>
#include <utility>

#include "core/base/status_macros.h"

namespace jfs::cli {

RestoreWorkers::RestoreWorkers(size_t threads, const Connect& connect, Report report)
    : threads_(threads),
      report_(std::move(report)),
      pool_({.name = "restore", .max_threads = threads, .stop_timeout = std::nullopt}) {
  while (idle_.size() < threads) idle_.push_back(connect());
}

void RestoreWorkers::Perform(const Job& job) {
  std::unique_lock lock(mutex_);
  if (error_.ok()) {
    std::unique_ptr<restore::Client> client = std::move(idle_.back());
    idle_.pop_back();
    lock.unlock();
    const absl::StatusOr<restore::Counts> done = job(client.get());
    lock.lock();
    idle_.push_back(std::move(client));
    error_.Update(done.status());
    if (done.ok()) done_ += *done;
  }
  --jobs_;
  job_ended_.notify_one();
}

absl::Status RestoreWorkers::AwaitJobs(size_t most, std::unique_lock<std::mutex>* lock) {
  constexpr std::chrono::milliseconds kReportInterval(200);
  do {
    error_.Update(report_(done_));
  } while (!job_ended_.wait_for(*lock, kReportInterval, [&] { return jobs_ <= most; }));
  return error_;
}

absl::Status RestoreWorkers::Submit(Job job) {
  std::unique_lock lock(mutex_);
  JFS_RETURN_IF_ERROR(AwaitJobs(2 * threads_, &lock));
  ++jobs_;
  pool_.Run([this, job = std::move(job)] { Perform(job); });
  return absl::OkStatus();
}

absl::StatusOr<restore::Counts> RestoreWorkers::Wait() {
  std::unique_lock lock(mutex_);
  JFS_RETURN_IF_ERROR(AwaitJobs(0, &lock));
  return done_;
}

}  // namespace jfs::cli
