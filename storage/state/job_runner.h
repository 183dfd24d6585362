#ifndef STORAGE_STATE_JOB_RUNNER_H_
#define STORAGE_STATE_JOB_RUNNER_H_

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

#include "absl/status/status.h"

#include "core/node/io.h"
#include "os/notified_queue.h"
#include "storage/state/state_directory.h"

namespace jfs::storage {

// Runs the node's jobs on a StateDirectory in one background thread of low priority, and gives the
// answers to the loop thread. Jobs run in the given order. Only reads of checkpoints let other jobs
// pass, because they wait for the rate limit.
class JobRunner {
 public:
  struct Options {
    // How fast checkpoints are read for other masters; 0: no limit.
    uint64_t checkpoint_read_bytes_per_second = 0;
    // Added to the thread's nice value. The thread's IO priority is the lowest of the best-effort
    // class.
    int nice = 10;
  };

  // `directory` must outlive the runner.
  JobRunner(StateDirectory* directory, Options options);
  // Waits for the current job, and drops the jobs that have not begun.
  ~JobRunner();
  JobRunner(const JobRunner&) = delete;
  JobRunner& operator=(const JobRunner&) = delete;

  // Adds jobs. Called by the loop thread.
  void Start(std::vector<node::Job> jobs);
  // Runs `task` in the background thread, in its turn among the jobs. For what the node does not
  // know of. There is no answer: `task` must say itself when it is done.
  void StartTask(std::function<void(StateDirectory*)> task);
  // Returns the answers since the last call, in order. Each job with a token gets exactly
  // one. Never blocks.
  std::vector<node::Input> Take() { return answers_.Take(); }
  // Returns a descriptor for epoll, which is readable when Take has answers.
  int event_fd() const { return answers_.event_fd(); }

  // Returns an error if an installation has failed in such a way that the disk may name the old or
  // the new state. Then the process must end. The job has got its answer too.
  absl::Status failed() const;

 private:
  using Clock = std::chrono::steady_clock;

  void Loop();
  void Run(const node::Job& job);

  StateDirectory* const directory_;
  const Options options_;
  os::NotifiedQueue<node::Input> answers_;
  mutable std::mutex mutex_;
  std::condition_variable wake_;
  std::deque<std::function<void()>> work_;  // jobs and tasks
  std::deque<node::ReadCheckpoint> reads_;
  Clock::time_point next_read_;  // for the rate limit: the next read begins at this time
  bool stop_ = false;
  absl::Status failed_;
  std::thread thread_;  // the last member, because it uses the others
};

}  // namespace jfs::storage

#endif  // STORAGE_STATE_JOB_RUNNER_H_
