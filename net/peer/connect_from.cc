#include "net/peer/connect_from.h"

#include <errno.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "core/base/concat.h"
#include "core/base/status_macros.h"

namespace jfs::net {

absl::StatusOr<os::UniqueFd> StartConnectFrom(const std::string& own, const Endpoint& to) {
  JFS_ASSIGN_OR_RETURN(const Endpoint from, ResolveNumeric({.host = own, .port = 0}));
  if (from.address.ss_family != to.address.ss_family) return StartConnect(to);
  os::UniqueFd fd(socket(to.address.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!fd.valid()) return absl::ErrnoToStatus(errno, "socket");
  // Otherwise bind would take a port that no other connection could share.
  const int on = 1;
  setsockopt(fd.get(), IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &on, sizeof on);
  if (bind(fd.get(), reinterpret_cast<const sockaddr*>(&from.address), from.size) != 0 ||
      (connect(fd.get(), reinterpret_cast<const sockaddr*>(&to.address), to.size) != 0 &&
       errno != EINPROGRESS)) {
    return absl::ErrnoToStatus(errno, Concat("cannot connect from ", own, " to ", to.ToString()));
  }
  return fd;
}

}  // namespace jfs::net
