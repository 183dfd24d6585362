#ifndef CLI_COMMON_INTERRUPT_HANDLER_H_
#define CLI_COMMON_INTERRUPT_HANDLER_H_

#include <signal.h>

#include <functional>
#include <thread>

#include "net/socket.h"
#include "os/unique_fd.h"

namespace jfs::cli {

// Cleans up when the user ends the process, with Ctrl-C or `kill`. Then the process ends as usual.
// A second signal ends it at once. Make the handler before other threads start.
class InterruptHandler {
 public:
  // Holds the signals back until a handler is made. Call it before making what that must clean up.
  static void Defer();

  // `clean_up` runs in a thread of its own, while the others go on.
  explicit InterruptHandler(std::function<void()> clean_up);
  ~InterruptHandler();
  InterruptHandler(const InterruptHandler&) = delete;
  InterruptHandler& operator=(const InterruptHandler&) = delete;

 private:
  void Wait(const std::function<void()>& clean_up);

  sigset_t signals_;
  os::UniqueFd signal_fd_, stop_fd_;
  std::thread thread_;
};

}  // namespace jfs::cli

#endif  // CLI_COMMON_INTERRUPT_HANDLER_H_
