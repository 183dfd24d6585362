#include "cli/fs/parallel_jobs.h"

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
      wait_(std::move(wait)) {}

ParallelJobs::~ParallelJobs() {
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    stop_ = true;
    new_.clear();
  }
  changed_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

Result<void> ParallelJobs::Add(Job job) {
  JFS_RETURN_IF_FAILED(ReportUntil(most_threads_ * kJobsForThread));
  auto task = std::make_shared<Task>(Task{.job = std::move(job)});
  const std::lock_guard<std::mutex> lock(mutex_);
  tasks_.push_back(task);
  new_.push_back(std::move(task));
  if (idle_ < new_.size() && threads_.size() < most_threads_) {
    threads_.emplace_back([this] { Work(); });
  }
  changed_.notify_all();
  return {};
}

Result<void> ParallelJobs::Finish() { return ReportUntil(0); }

Result<void> ParallelJobs::ReportUntil(size_t most) {
  std::unique_lock<std::mutex> lock(mutex_);
  while (!tasks_.empty()) {
    if (tasks_.front()->done) {
      const std::shared_ptr<Task> task = std::move(tasks_.front());
      tasks_.pop_front();
      lock.unlock();
      JFS_RETURN_IF_FAILED(report_(std::move(task->outcome)));
      lock.lock();
      continue;
    }
    if (tasks_.size() <= most) break;
    changed_.wait_for(lock, kWaitEvery);
    lock.unlock();
    wait_();
    lock.lock();
  }
  return {};
}

void ParallelJobs::Work() {
  OwnConnections own(session_);
  std::unique_lock<std::mutex> lock(mutex_);
  while (true) {
    ++idle_;
    changed_.wait(lock, [&] { return stop_ || !new_.empty(); });
    --idle_;
    if (new_.empty()) return;
    const std::shared_ptr<Task> task = std::move(new_.front());
    new_.pop_front();
    lock.unlock();
    Result<void> outcome = task->job(&own);
    task->job = nullptr;
    lock.lock();
    task->outcome = std::move(outcome);
    task->done = true;
    changed_.notify_all();
  }
}

}  // namespace jfs::cli
