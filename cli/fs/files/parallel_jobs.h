#ifndef CLI_FS_FILES_PARALLEL_JOBS_H_
#define CLI_FS_FILES_PARALLEL_JOBS_H_

#include <cstddef>
#include <deque>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "cli/fs/files/item.h"
#include "cli/fs/files/session.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"
#include "os/thread_pool.h"

namespace jfs::cli {

// The connections of one job at a time. They are made when they are first needed.
class OwnConnections {
 public:
  explicit OwnConnections(const Session* session) : session_(session) {}
  // Lets the item use one of them.
  Result<void> Adopt(Item* item);

 private:
  const Session* session_;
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

  // Adds a job. Waits while too many jobs are not done.
  Result<void> Add(std::string key, Job job);
  // Returns whether a job with this key has not been reported yet.
  bool IsPending(const std::string& key) const;
  // Waits until all jobs are done and reported.
  Result<void> Finish();

 private:
  Result<void> Perform(const Job& job);
  // Reports results until at most `most` jobs are left.
  Result<void> ReportUntil(size_t most);

  const Session* const session_;
  const size_t most_threads_;
  const std::function<Result<void>(Result<void>)> report_;
  const std::function<void()> wait_;

  std::deque<std::pair<std::string, std::future<Result<void>>>> unreported_;  // with their keys
  std::mutex mutex_;                                                          // guards idle_
  std::vector<OwnConnections> idle_;
  // Last: its destructor waits for the jobs that have begun, and drops the others.
  os::ThreadPool pool_;
};

}  // namespace jfs::cli

#endif  // CLI_FS_FILES_PARALLEL_JOBS_H_
