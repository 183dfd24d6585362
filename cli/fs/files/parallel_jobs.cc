#include "cli/fs/files/parallel_jobs.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace jfs::cli {
namespace {

// Small files are copied faster if some are always waiting.
constexpr size_t kJobsForThread = 16;
constexpr std::chrono::milliseconds kWaitEvery{250};

}  // namespace

Result<void> OwnConnections::Adopt(Item* item) {
  if (item->is_local()) return {};  // any thread can use the local disk
  std::shared_ptr<client::FileSystem>& own = open_[item->path.authority.value_or("")];
  if (own == nullptr) {
    JFS_ASSIGN_OR_FAIL(own, session_->open(item->path.authority.value_or("")));
  }
  item->fs = own.get();
  return {};
}

ParallelJobs::ParallelJobs(const Session* session, size_t threads,
                           std::function<Result<void>(Result<void>)> report,
                           std::function<void()> wait)
    : session_(session),
      most_threads_(std::max<size_t>(threads, 1)),
      report_(std::move(report)),
      wait_(std::move(wait)),
      pool_({.name = "copy", .max_threads = most_threads_}) {}

Result<void> ParallelJobs::Add(std::string key, Job job) {
  JFS_RETURN_IF_FAILED(ReportUntil(most_threads_ * kJobsForThread));
  auto outcome = std::make_shared<std::promise<Result<void>>>();
  unreported_.emplace_back(std::move(key), outcome->get_future());
  pool_.Run([this, outcome, job = std::move(job)] { outcome->set_value(Perform(job)); });
  return {};
}

bool ParallelJobs::IsPending(const std::string& key) const {
  return std::ranges::any_of(unreported_, [&](const auto& job) { return job.first == key; });
}

Result<void> ParallelJobs::Finish() { return ReportUntil(0); }

Result<void> ParallelJobs::ReportUntil(size_t most) {
  while (!unreported_.empty()) {
    const bool waits = unreported_.size() > most;
    if (waits) wait_();
    if (unreported_.front().second.wait_for(waits ? kWaitEvery : std::chrono::milliseconds()) ==
        std::future_status::ready) {
      Result<void> outcome = unreported_.front().second.get();
      unreported_.pop_front();
      JFS_RETURN_IF_FAILED(report_(std::move(outcome)));
    } else if (!waits) {
      break;
    }
  }
  return {};
}

Result<void> ParallelJobs::Perform(const Job& job) {
  std::unique_lock lock(mutex_);
  if (idle_.empty()) idle_.emplace_back(session_);
  OwnConnections own = std::move(idle_.back());
  idle_.pop_back();
  lock.unlock();
  Result<void> outcome = job(&own);
  lock.lock();
  idle_.push_back(std::move(own));
  return outcome;
}

}  // namespace jfs::cli
