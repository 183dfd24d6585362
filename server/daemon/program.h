#ifndef SERVER_DAEMON_PROGRAM_H_
#define SERVER_DAEMON_PROGRAM_H_

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "net/event_loop.h"
#include "server/daemon/command_line.h"
#include "server/daemon/daemon.h"
#include "server/daemon/settings.h"

// The frame of a program that runs until somebody ends it: command line, configuration, log,
// signals and exit codes. SIGHUP opens all log files again (log_file.h), and calls Reload.
namespace jfs::daemon {

// What the configuration says about the start.
struct Startup {
  std::string log_level;  // trace, debug, info, warn, error
  std::string log_label;  // stands before the text of each log line; may be empty
  // Creates the daemon. Signals are blocked already, so it may start threads. `loop` outlives the
  // daemon, and runs after this function has returned.
  std::function<absl::StatusOr<std::unique_ptr<Daemon>>(net::EventLoop* loop)> start;
  // Performs a task of ProgramInfo::tasks. Unset if the program has none.
  std::function<absl::Status(const std::string& task, const std::string& value)> perform = {};
  // What is allowed, but probably not wanted. The log begins with it, and --check-config prints it.
  std::vector<std::string> warnings = {};
  // One of them is about a protection that the file only seems to give. That fails --check-config,
  // but not a start, which an upgrade must not prevent.
  bool misleading = false;
};

// Checks all settings. Errors name the place of the setting, its key, what is wrong, and what to
// do. `machine_name` is this machine's host name.
using Configure = absl::StatusOr<Startup> (*)(const Settings& settings,
                                              std::string_view machine_name);

// Does all that main() has to do, and returns the exit code:
//   0  the program ended on request, performed its task, or printed what --help, --version or
//      --check-config ask for
//   1  it could not start, gave up, or could not perform its task
//   2  the command line or the configuration is wrong
//   3  it is retired
// Call it before other threads start. It overwrites secrets in `argv` (exposure.h).
int RunProgram(const ProgramInfo& program, Configure configure, int argc, const char* const* argv);

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_PROGRAM_H_
