#ifndef SERVER_MASTER_RPC_DATA_SERVER_SERVICE_H_
#define SERVER_MASTER_RPC_DATA_SERVER_SERVICE_H_

#include <optional>
#include <utility>

#include "absl/status/status.h"

#include "core/base/identity.h"
#include "net/jindo/proto/jindo.pb.h"
#include "server/master/config/storage_options.h"
#include "server/master/protocol/translate.h"
#include "server/master/rpc/node_client.h"
#include "server/master/rpc/rpc_call.h"

namespace jfs::master {

// Serves the calls of data servers, whose effects blocks::BlockManager decides. It also keeps
// current what ServiceFacts says about data servers, block keys, volumes and the cluster. Lives on
// the loop's thread.
class DataServerService {
 public:
  // Both must outlive the service.
  DataServerService(NodeClient* node, protocol::ServiceFacts* facts, NodeId self = {})
      : node_(node), facts_(facts), self_(self) {}
  // From now on, the answers to heartbeats have these settings.
  void OfferWebHdfs(::jfs::jindo::WebHdfsProto settings) { webhdfs_ = std::move(settings); }

  // REQUIRES: IsDataServerCall, and the caller is a superuser.
  void Handle(RpcCall& call);

  // Rotates the block keys and expires silent servers. Call it once a second.
  void Tick();
  // Call it after each step of the node, before its replies are answered.
  void UpdateVolumes();
  void SetCluster(ClusterId cluster);

 private:
  void Heartbeat(RpcCall& call);
  rpc::IpcError ErrorOf(const absl::Status& status) const;

  NodeClient* const node_;
  protocol::ServiceFacts* const facts_;
  const NodeId self_;
  const uint64_t process_ = TrueRandom();
  std::optional<::jfs::jindo::WebHdfsProto> webhdfs_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_DATA_SERVER_SERVICE_H_
