#ifndef NET_TESTING_HELD_PORT_H_
#define NET_TESTING_HELD_PORT_H_

#include "net/socket.h"
#include "os/unique_fd.h"

namespace jfs::net {

// A port of 127.0.0.1 that is reserved but not listening. For tests whose parties must know each
// other's ports before they listen. A port that is only chosen and released could be taken by
// another party, or become the source port of a connection of this very test.
//
// The socket is bound and does not listen. The kernel does not hand out such a port, and refuses
// connections to it. Listen() can still open it, because both sockets use SO_REUSEADDR.
class HeldPort {
 public:
  HeldPort();
  const HostPort& where() const { return where_; }

 private:
  os::UniqueFd socket_;
  HostPort where_ = {.host = "127.0.0.1", .port = 0};
};

}  // namespace jfs::net

#endif  // NET_TESTING_HELD_PORT_H_
