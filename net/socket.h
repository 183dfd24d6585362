#ifndef NET_SOCKET_H_
#define NET_SOCKET_H_

#include <sys/socket.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/net/host_port.h"
#include "os/unique_fd.h"

// TCP sockets, non-blocking and closed on exec. All of net uses them.
namespace jfs::net {

// A socket address of either family.
struct Endpoint {
  sockaddr_storage address = {};
  socklen_t size = 0;
  // The numeric host without the port, as messages to clients have it: "127.0.0.1".
  std::string Host() const;
  uint16_t Port() const;
  // "127.0.0.1:8101", "[::1]:8101".
  std::string ToString() const;
};

// Returns the addresses of `where`, in the resolver's order. This can block as long as name servers
// take, so call it on the loop's thread only for numeric hosts. Unavailable if the name cannot be
// resolved now.
absl::StatusOr<std::vector<Endpoint>> Resolve(const HostPort& where);
// Does the same for numeric hosts only. Never blocks. NotFound for names.
absl::StatusOr<Endpoint> ResolveNumeric(const HostPort& where);

// Binds and listens. An empty host means all addresses. With port 0 the kernel chooses a port. The
// error names the address and the cause, for example that the port is in use.
absl::StatusOr<os::UniqueFd> Listen(const HostPort& where, int backlog);
absl::StatusOr<Endpoint> LocalEndpoint(int fd);

// Starts to connect. When the socket becomes writable, ConnectOutcome returns the result.
absl::StatusOr<os::UniqueFd> StartConnect(const Endpoint& to);
absl::Status ConnectOutcome(int fd, int* error_number = nullptr);
// Connects to the first address of `to` that accepts within `timeout`. Blocks, so it is not for a
// loop's thread.
absl::StatusOr<os::UniqueFd> Connect(const HostPort& to, Duration timeout);

// Sends small writes at once, and lets the kernel find dead peers. It probes idle connections, and
// ends one whose data is not acknowledged for `user_timeout_millis`.
void ConfigureStream(int fd, int keepalive_idle_seconds, int user_timeout_millis);

// Raises the limit of open files and sockets (RLIMIT_NOFILE) as far as this process may. Returns
// the new limit.
size_t RaiseOpenFileLimit();

// Reads and drops some of the bytes that have arrived, without waiting. Returns true if the peer
// has closed, or the connection has failed.
bool DiscardInput(int fd);

}  // namespace jfs::net

#endif  // NET_SOCKET_H_
