#ifndef OTS_MOCK_SERVER_SERVER_H_
#define OTS_MOCK_SERVER_SERVER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "net/socket.h"
#include "ots_mock/engine/engine.h"
#include "ots_mock/engine/faults.h"
#include "ots_mock/server/authentication.h"

// The server around the engine: HTTP, signatures, faults. Manual: docs/reference/ots-mock.md.
namespace jfs::ots_mock {

struct ServerOptions {
  net::HostPort listen = {.host = "127.0.0.1", .port = 0};  // port 0: any free one
  // The address for changing faults at run time. It has no access control. Unset: faults cannot be
  // changed.
  std::optional<net::HostPort> control;
  std::string directory;
  bool sync = false;  // every write also survives a crash of the machine
  std::vector<Account> accounts;
  EngineOptions engine;
  std::vector<FaultRule> faults;
  uint64_t fault_seed = 1;
  int64_t allowed_skew_millis = 15 * 60 * 1000;
  // The number of connections that are served at once. Each has a thread.
  int threads = 64;
  int keep_alive_seconds = 20;
  // Milliseconds since 1970.
  std::function<int64_t()> wall_clock;
};

// Only one thread may call the functions of a server. The server has its own threads.
class Server {
 public:
  // Opens the directory, and begins to serve.
  static absl::StatusOr<std::unique_ptr<Server>> Start(const ServerOptions& options);
  // Calls Stop().
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  uint16_t port() const;
  // Returns 0 without a control address.
  uint16_t control_port() const;
  // Returns OK while the store works. After an error, all requests are refused.
  absl::Status health() const;

  // Stops taking requests, waits for the current ones, and closes the store. Requests that a fault
  // has put off are lost. Idle connections may delay this by keep_alive_seconds.
  void Stop();

 private:
  class Impl;
  explicit Server(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace jfs::ots_mock

#endif  // OTS_MOCK_SERVER_SERVER_H_
