#ifndef CLI_FS_PARALLEL_JOBS_H_
#define CLI_FS_PARALLEL_JOBS_H_

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "cli/fs/item.h"
#include "cli/fs/session.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

namespace jfs::cli {

// The connections of one thread. They are made when they are first needed.
class OwnConnections {
 public:
  explicit OwnConnections(const Session* session) : session_(session) {}
  // Lets the item use a connection of this thread.
  Result<void> Adopt(Item* item);

 private:
  const Session* const session_;
  std::map<std::string, std::shared_ptr<client::FileSystem>> open_;  // by authority
};

// Runs jobs in several threads. Their results are reported in the order of the jobs, by the thread
// that adds them. So messages come in the same order as with one thread.
class ParallelJobs {
 public:
  using Job = std::function<Result<void>(OwnConnections*)>;
  // `report` gets the results. What it returns is returned by Add or Finish, and ends the jobs.
  // `wait` is called a few times each second while there is nothing else to do.
  ParallelJobs(const Session* session, size_t threads,
               std::function<Result<void>(Result<void>)> report, std::function<void()> wait);
  // Waits for the jobs that have begun, and forgets the others.
  ~ParallelJobs();
  ParallelJobs(const ParallelJobs&) = delete;
  ParallelJobs& operator=(const ParallelJobs&) = delete;

  // Adds a job. Waits while too many jobs are not done.
  Result<void> Add(Job job);
  // Waits until all jobs are done and reported.
  Result<void> Finish();

 private:
  struct Task {
    Job job;
    bool done = false;
    Result<void> outcome;
  };
  void Work();
  // Reports results until at most `most` jobs are left.
  Result<void> ReportUntil(size_t most);

  const Session* const session_;
  const size_t most_threads_;
  const std::function<Result<void>(Result<void>)> report_;
  const std::function<void()> wait_;

  std::mutex mutex_;  // guards all below
  std::condition_variable changed_;
  std::deque<std::shared_ptr<Task>> tasks_;  // not reported yet
  std::deque<std::shared_ptr<Task>> new_;    // not begun yet
  size_t idle_ = 0;                          // threads
  bool stop_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace jfs::cli

#endif  // CLI_FS_PARALLEL_JOBS_H_
