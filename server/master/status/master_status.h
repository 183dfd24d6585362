#ifndef SERVER_MASTER_STATUS_MASTER_STATUS_H_
#define SERVER_MASTER_STATUS_MASTER_STATUS_H_

#include <string>
#include <vector>

#include "core/node/node.h"
#include "net/jindo/proto/jindo.pb.h"
#include "net/peer/peer_transport.h"
#include "server/master/config/config.h"
#include "server/master/status/mirror_status.h"

namespace jfs::master {

// Fills in what `nameraft master status` prints: everything about this master, and what it knows
// about the others. `peers` is null for a single master.
void DescribeMasters(const Config& config, const node::NodeStatus& status,
                     const net::PeerTransport* peers, const MirrorFacts& mirror,
                     ::jfs::jindo::MetaStatusResponseProto* out);
// Adds what a TroubleWatch lists to the master that has answered.
void AddTroubles(const std::vector<std::string>& troubles,
                 ::jfs::jindo::MetaStatusResponseProto* out);

}  // namespace jfs::master

#endif  // SERVER_MASTER_STATUS_MASTER_STATUS_H_
