#include "net/lookup_threads.h"

#include <mutex>
#include <utility>

namespace jfs::net {

struct LookupThreads::Shared {
  std::mutex mutex;
  // Null once the owner is gone. Only the loop's thread writes it, so that thread needs no lock to
  // read it.
  EventLoop* loop = nullptr;
};

LookupThreads::LookupThreads(EventLoop* loop, size_t threads)
    : shared_(std::make_shared<Shared>()),
      pool_({.name = "lookup", .max_threads = threads, .stop_timeout = kSecond}) {
  shared_->loop = loop;
}

LookupThreads::~LookupThreads() {
  const std::lock_guard<std::mutex> lock(shared_->mutex);
  shared_->loop = nullptr;
}

void LookupThreads::Run(std::function<Then()> work) {
  pool_.Run([shared = shared_, work = std::move(work)]() mutable {
    Then then = work();
    work = nullptr;
    const std::lock_guard<std::mutex> lock(shared->mutex);
    if (shared->loop == nullptr) return;
    shared->loop->Post([shared, then = std::move(then)] {
      if (shared->loop != nullptr) then();
    });
  });
}

}  // namespace jfs::net
