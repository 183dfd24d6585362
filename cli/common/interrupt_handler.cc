#include "cli/common/interrupt_handler.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <utility>

namespace jfs::cli {
namespace {

sigset_t BlockInterrupts() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
    struct sigaction action = {};
    sigaction(number, nullptr, &action);
    // `nohup` and background jobs ignore some signals, and go on.
    if (action.sa_handler != SIG_IGN) sigaddset(&signals, number);
  }
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  return signals;
}

}  // namespace

void InterruptHandler::Defer() { BlockInterrupts(); }

InterruptHandler::InterruptHandler(std::function<void()> clean_up) : signals_(BlockInterrupts()) {
  signal_fd_ = os::UniqueFd(signalfd(-1, &signals_, SFD_CLOEXEC));
  stop_fd_ = os::UniqueFd(eventfd(0, EFD_CLOEXEC));
  thread_ = std::thread([this, clean_up = std::move(clean_up)] { Wait(clean_up); });
}

InterruptHandler::~InterruptHandler() {
  eventfd_write(stop_fd_.get(), 1);
  thread_.join();
  pthread_sigmask(SIG_UNBLOCK, &signals_, nullptr);
}

void InterruptHandler::Wait(const std::function<void()>& clean_up) {
  pollfd ready[] = {{.fd = signal_fd_.get(), .events = POLLIN, .revents = 0},
                    {.fd = stop_fd_.get(), .events = POLLIN, .revents = 0}};
  poll(ready, 2, -1);
  signalfd_siginfo info;
  if (ready[0].revents == 0 || read(signal_fd_.get(), &info, sizeof info) != sizeof info) return;
  // Now this thread gets the signals, and they end the process.
  pthread_sigmask(SIG_UNBLOCK, &signals_, nullptr);
  clean_up();
  kill(getpid(), static_cast<int>(info.ssi_signo));
}

}  // namespace jfs::cli
