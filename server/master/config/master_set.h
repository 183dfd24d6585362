#ifndef SERVER_MASTER_CONFIG_MASTER_SET_H_
#define SERVER_MASTER_CONFIG_MASTER_SET_H_

#include <vector>

#include "core/raft/types.h"
#include "net/peer/peer_transport.h"
#include "server/master/config/config.h"

namespace jfs::master {

struct MasterInfo {
  NodeId node;
  net::HostPort address;  // as Config::shown_address
  net::HostPort client;   // for the first namespace
  bool voter = true;
  raft::Transition transition = raft::Transition::kNone;
};

MasterInfo ToMasterInfo(const raft::Server& server);
// Returns the members by number: those of the log, or of the configuration until the set is first
// changed. A new master that has not heard of its cluster yet knows only itself.
std::vector<MasterInfo> ListMasters(const Config& config, const raft::Membership& membership);

// Returns the options of this master's peer port, without peers.
net::PeerTransport::Options MakePeerOptions(const Config& config);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_MASTER_SET_H_
