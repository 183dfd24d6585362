#ifndef NET_PEER_CONNECT_FROM_H_
#define NET_PEER_CONNECT_FROM_H_

#include <string>

#include "absl/status/statusor.h"

#include "net/socket.h"
#include "os/unique_fd.h"

namespace jfs::net {

// Does what StartConnect does, from the numeric address `own` of this machine. If that is of
// another family than `to`, the system chooses the address.
absl::StatusOr<os::UniqueFd> StartConnectFrom(const std::string& own, const Endpoint& to);

}  // namespace jfs::net

#endif  // NET_PEER_CONNECT_FROM_H_
