#include "os/thread_pool.h"

#include <pthread.h>

#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "os/thread.h"

namespace jfs::os {

class ThreadPool::State : public std::enable_shared_from_this<State> {
 public:
  explicit State(Options options) : options_(std::move(options)) {
    CHECK_LE(options_.name.size(), size_t{15});
  }

  void Start() {
    const std::lock_guard<std::mutex> lock(mutex_);
    CHECK(options_.max_threads == 0 || AddThread()) << "cannot start a thread " << options_.name;
  }

  bool Add(std::function<void()> task, bool may_wait) {
    {
      const std::lock_guard<std::mutex> lock(mutex_);
      const bool at_once = unfinished_ < threads_.size() || AddThread();
      if (!at_once && !may_wait) return false;
      queue_.push_back(std::move(task));
      ++unfinished_;
    }
    wake_.notify_one();
    return true;
  }

  void Stop() {
    std::deque<std::function<void()>> dropped;
    std::unique_lock<std::mutex> lock(mutex_);
    stopping_ = true;
    if (!options_.drain) dropped.swap(queue_);
    unfinished_ -= dropped.size();
    wake_.notify_all();
    const bool join = !options_.stop_timeout.has_value() ||
                      idle_.wait_for(lock, std::chrono::microseconds(*options_.stop_timeout),
                                     [this] { return unfinished_ == 0; });
    std::vector<std::thread> threads = std::exchange(threads_, {});
    lock.unlock();
    for (std::thread& thread : threads) join ? thread.join() : thread.detach();
  }

 private:
  // REQUIRES: mutex_ is held
  bool AddThread() {
    if (stopping_ || threads_.size() >= options_.max_threads) return false;
    std::optional<std::thread> thread =
        TryStartThread([self = shared_from_this()] { self->Work(); });
    if (thread.has_value()) threads_.push_back(std::move(*thread));
    return thread.has_value();
  }

  void Work() {
    pthread_setname_np(pthread_self(), options_.name.c_str());
    std::unique_lock<std::mutex> lock(mutex_);
    while (true) {
      wake_.wait(lock, [this] { return stopping_ || !queue_.empty(); });
      if (queue_.empty()) return;
      std::function<void()> task = std::move(queue_.front());
      queue_.pop_front();
      lock.unlock();
      task();
      task = nullptr;  // its captures may call the pool when they are destroyed
      lock.lock();
      if (--unfinished_ == 0 && stopping_) idle_.notify_all();
    }
  }

  const Options options_;
  std::mutex mutex_;  // guards all below
  std::condition_variable wake_, idle_;
  std::deque<std::function<void()>> queue_;
  size_t unfinished_ = 0;  // queued or running
  bool stopping_ = false;
  std::vector<std::thread> threads_;
};

ThreadPool::ThreadPool(Options options) : state_(std::make_shared<State>(std::move(options))) {
  state_->Start();
}

ThreadPool::~ThreadPool() { state_->Stop(); }

void ThreadPool::Run(std::function<void()> task) { state_->Add(std::move(task), true); }

bool ThreadPool::TryRun(std::function<void()> task) { return state_->Add(std::move(task), false); }

}  // namespace jfs::os
