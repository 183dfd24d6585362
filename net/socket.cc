#include "net/socket.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "core/base/concat.h"
#include "core/base/status_macros.h"

namespace jfs::net {

std::string Endpoint::Host() const {
  char host[NI_MAXHOST];
  if (getnameinfo(reinterpret_cast<const sockaddr*>(&address), size, host, sizeof host, nullptr, 0,
                  NI_NUMERICHOST) != 0) {
    return "unknown";
  }
  // A socket that listens on all addresses shows an IPv4 peer as "::ffff:10.0.0.5". Masters tell
  // clients this text as the address of a data server, and Hadoop cannot read that form.
  constexpr std::string_view kMapped = "::ffff:";
  const std::string_view text = host;
  const bool mapped = text.starts_with(kMapped) && text.find('.') != std::string_view::npos;
  return std::string(mapped ? text.substr(kMapped.size()) : text);
}

uint16_t Endpoint::Port() const {
  if (address.ss_family == AF_INET) {
    return ntohs(reinterpret_cast<const sockaddr_in*>(&address)->sin_port);
  }
  if (address.ss_family == AF_INET6) {
    return ntohs(reinterpret_cast<const sockaddr_in6*>(&address)->sin6_port);
  }
  return 0;
}

std::string Endpoint::ToString() const { return HostPort{Host(), Port()}.ToString(); }

namespace {

absl::StatusOr<std::vector<Endpoint>> Lookup(const HostPort& where, int flags) {
  addrinfo hints = {};
  hints.ai_family = AF_UNSPEC;
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = flags | AI_NUMERICSERV;
  addrinfo* found = nullptr;
  const std::string port = Concat(where.port);
  const int error =
      getaddrinfo(where.host.empty() ? nullptr : where.host.c_str(), port.c_str(), &hints, &found);
  if (error != 0) {
    const std::string why =
        error == EAI_SYSTEM ? std::string(strerror(errno)) : std::string(gai_strerror(error));
    return absl::UnavailableError(Concat("cannot resolve ", where.host, ": ", why));
  }
  std::vector<Endpoint> out;
  for (const addrinfo* it = found; it != nullptr; it = it->ai_next) {
    if (it->ai_family != AF_INET && it->ai_family != AF_INET6) continue;
    Endpoint endpoint;
    memcpy(&endpoint.address, it->ai_addr, it->ai_addrlen);
    endpoint.size = it->ai_addrlen;
    out.push_back(endpoint);
  }
  freeaddrinfo(found);
  if (out.empty()) {
    return absl::UnavailableError(Concat(where.host, " has no IPv4 or IPv6 address"));
  }
  return out;
}

}  // namespace

absl::StatusOr<std::vector<Endpoint>> Resolve(const HostPort& where) { return Lookup(where, 0); }

absl::StatusOr<Endpoint> ResolveNumeric(const HostPort& where) {
  absl::StatusOr<std::vector<Endpoint>> found = Lookup(where, AI_NUMERICHOST);
  if (!found.ok()) return absl::NotFoundError(found.status().message());
  return found->front();
}

absl::StatusOr<os::UniqueFd> Listen(const HostPort& where, int backlog) {
  JFS_ASSIGN_OR_RETURN(const std::vector<Endpoint> endpoints, Lookup(where, AI_PASSIVE));
  absl::Status last;
  for (const Endpoint& endpoint : endpoints) {
    os::UniqueFd fd(
        socket(endpoint.address.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!fd.valid()) {
      last = absl::ErrnoToStatus(errno, "socket");
      continue;
    }
    const int on = 1;
    setsockopt(fd.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    if (bind(fd.get(), reinterpret_cast<const sockaddr*>(&endpoint.address), endpoint.size) != 0 ||
        listen(fd.get(), backlog) != 0) {
      last = absl::ErrnoToStatus(errno, Concat("cannot listen on ", endpoint.ToString()));
      continue;
    }
    return fd;
  }
  return last;
}

absl::StatusOr<Endpoint> LocalEndpoint(int fd) {
  Endpoint out;
  out.size = sizeof out.address;
  if (getsockname(fd, reinterpret_cast<sockaddr*>(&out.address), &out.size) != 0) {
    return absl::ErrnoToStatus(errno, "getsockname");
  }
  return out;
}

absl::StatusOr<os::UniqueFd> StartConnect(const Endpoint& to) {
  os::UniqueFd fd(socket(to.address.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!fd.valid()) return absl::ErrnoToStatus(errno, "socket");
  if (connect(fd.get(), reinterpret_cast<const sockaddr*>(&to.address), to.size) != 0 &&
      errno != EINPROGRESS) {
    return absl::ErrnoToStatus(errno, Concat("cannot connect to ", to.ToString()));
  }
  return fd;
}

absl::Status ConnectOutcome(int fd, int* error_number) {
  int error = 0;
  socklen_t size = sizeof error;
  if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) != 0) error = errno;
  if (error_number != nullptr) *error_number = error;
  return error == 0 ? absl::OkStatus() : absl::ErrnoToStatus(error, "cannot connect");
}

absl::StatusOr<os::UniqueFd> Connect(const HostPort& to, Duration timeout) {
  JFS_ASSIGN_OR_RETURN(const std::vector<Endpoint> endpoints, Resolve(to));
  absl::Status last;
  for (const Endpoint& endpoint : endpoints) {
    absl::StatusOr<os::UniqueFd> fd = StartConnect(endpoint);
    if (!fd.ok()) {
      last = fd.status();
      continue;
    }
    pollfd waits = {.fd = fd->get(), .events = POLLOUT, .revents = 0};
    const int ready = poll(&waits, 1, static_cast<int>(timeout / kMillisecond));
    last = ready > 0 ? ConnectOutcome(fd->get())
                     : absl::DeadlineExceededError("no connection in time");
    if (last.ok()) return fd;
  }
  return last;
}

void ConfigureStream(int fd, int keepalive_idle_seconds, int user_timeout_millis) {
  // None of these calls can fail on a TCP socket. A connection would also work without them.
  const int on = 1, probes = 3, interval = keepalive_idle_seconds / 3 + 1;
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &keepalive_idle_seconds, sizeof keepalive_idle_seconds);
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &interval, sizeof interval);
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof probes);
  setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &user_timeout_millis, sizeof user_timeout_millis);
}

size_t RaiseOpenFileLimit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return 1024;  // the usual limit
  if (limit.rlim_cur < limit.rlim_max) {
    rlimit wanted = limit;
    wanted.rlim_cur = limit.rlim_max;
    if (setrlimit(RLIMIT_NOFILE, &wanted) == 0) limit = wanted;
  }
  return static_cast<size_t>(limit.rlim_cur);
}

bool DiscardInput(int fd) {
  char unread[64 << 10];
  const ssize_t got = recv(fd, unread, sizeof unread, MSG_DONTWAIT);
  return got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR);
}

}  // namespace jfs::net
