#ifndef SERVER_MASTER_CONFIG_SECURITY_WARNINGS_H_
#define SERVER_MASTER_CONFIG_SECURITY_WARNINGS_H_

#include <string>
#include <vector>

#include "net/peer/peer_transport.h"
#include "server/master/config/config.h"

// Says in plain words what unauthenticated clients can do with a master, and which key ends that.
namespace jfs::master {

// Returns what the settings leave open to other machines. A port on loopback is not open.
std::vector<std::string> DescribeOpenPorts(const Config& config);

// Returns all sentences for the status page: open ports, what the process exposes on its machine,
// and doubts about peers. Empty if there is nothing to say. `peers` may be null.
std::vector<std::string> ListSecurityWarnings(const Config& config,
                                              const net::PeerTransport* peers);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_SECURITY_WARNINGS_H_
