#ifndef SERVER_MASTER_CONFIG_MASTER_SET_H_
#define SERVER_MASTER_CONFIG_MASTER_SET_H_

#include <vector>

#include "absl/status/status.h"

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
// changed. A sole member has the addresses of its configuration, which may be new. A new master
// that has not heard of its cluster yet knows only itself.
std::vector<MasterInfo> ListMasters(const Config& config, const raft::Membership& membership);

// FailedPrecondition if the set has other addresses for this master than its configuration, so that
// peers or clients would not find it. `own_peer` is where it listens.
absl::Status CheckOwnAddresses(const MasterInfo& self, const Config& config,
                               const net::HostPort& own_peer);

// Returns the options of this master's peer port, without peers.
net::PeerTransport::Options MakePeerOptions(const Config& config);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_MASTER_SET_H_
