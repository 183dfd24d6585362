#ifndef SERVER_MASTER_ADMIN_MASTER_CHANGES_H_
#define SERVER_MASTER_ADMIN_MASTER_CHANGES_H_

#include <cstdint>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"

#include "core/node/node.h"
#include "core/raft/reconfiguration.h"
#include "net/jindo/proto/jindo.pb.h"
#include "server/master/config/config.h"

// The messages of listMasters and changeMasters.
namespace jfs::master {

// `status` is the leader's. `link_failure` is as NodeClient::FindLinkFailure.
::jfs::jindo::ListMastersResponseProto DescribeMasterSet(
    const Config& config, const node::NodeStatus& status, Micros now,
    absl::FunctionRef<std::string(NodeId)> link_failure);

// InvalidArgument if an address is not host:port. `rpc_port` is the default client port.
absl::StatusOr<raft::ChangeRequest> ReadChangeRequest(
    const ::jfs::jindo::ChangeMastersRequestProto& in, uint16_t rpc_port);

}  // namespace jfs::master

#endif  // SERVER_MASTER_ADMIN_MASTER_CHANGES_H_
