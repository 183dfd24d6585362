#ifndef SERVER_DAEMON_DAEMON_H_
#define SERVER_DAEMON_DAEMON_H_

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "server/daemon/settings.h"

namespace jfs::daemon {

// What the program runs. The loop's thread calls all functions.
class Daemon {
 public:
  virtual ~Daemon() = default;
  // SIGTERM or SIGINT has arrived. Finishes its work and then stops the loop. A second call stops
  // the loop at once.
  virtual void Drain() = 0;
  // After the loop has ended: returns why the daemon gave up, or OK if it ended on request.
  virtual absl::Status fatal() const = 0;
  // Also after the loop: returns whether it has ended for good, and must not be started again.
  virtual bool retired() const { return false; }
  // Also after the loop. If the result is set, the program destroys the daemon, calls the result,
  // which may block, and starts a new daemon if it succeeds. A signal ends the process meanwhile.
  virtual std::function<absl::Status()> TakeRestart() { return nullptr; }
  // Takes the settings that may change while the program runs: those for which Reloads is true.
  virtual absl::Status Reload() { return absl::OkStatus(); }
  virtual bool Reloads(std::string_view /*key*/) const { return false; }

  // Reads the configuration as it is now. It is set before the loop runs.
  std::function<absl::StatusOr<Settings>()> load_settings;
  // Reconfiguration::Answer; likewise.
  std::function<std::optional<std::string>(std::string_view method)> reconfigure;
};

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_DAEMON_H_
