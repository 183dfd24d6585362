#ifndef SERVER_MASTER_RPC_FORWARDED_CALLS_H_
#define SERVER_MASTER_RPC_FORWARDED_CALLS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "core/base/identity.h"
#include "net/hdfs/rpc/ipc_server.h"
#include "server/master/rpc/forwarding_link.h"
#include "server/master/rpc/node_client.h"
#include "server/master/rpc/rpc_router.h"

namespace jfs::master {

// Takes the calls that followers forward (CallForwarder). It believes a follower who the client is,
// and how it has proved that; the router authorizes and audits the call like any other. Lives on
// the loop's thread.
class ForwardedCalls final : private rpc::ReplySink {
 public:
  // A client has to fetch a larger answer from the leader itself.
  static constexpr size_t kMaxAnswerBytes = 256 << 10;

  // The pointers must outlive it. `listeners` is the number of client ports.
  ForwardedCalls(const NodeClient* node, ForwardingLink* link, RpcRouter* router,
                 uint32_t listeners, bool requires_kerberos)
      : node_(node),
        link_(link),
        router_(router),
        listeners_(listeners),
        requires_kerberos_(requires_kerberos) {}

  // REQUIRES: message.has_call(), and `from` is a master of this cluster.
  void OnCall(NodeId from, const Forwarding& message);

 private:
  struct Origin {
    NodeId follower;
    uint64_t id = 0;
  };

  std::optional<uint32_t> FindListener(uint64_t ns) const;
  void SendAnswer(rpc::IpcHandle handle, std::optional<int64_t> state_id, Forwarding answer);

  // ReplySink
  void Reply(rpc::IpcHandle handle, std::optional<int64_t> state_id,
             std::string_view response) override;
  void ReplyError(rpc::IpcHandle handle, std::optional<int64_t> state_id,
                  const rpc::IpcError& error) override;
  void Abandon(rpc::IpcHandle handle) override;

  const NodeClient* const node_;
  ForwardingLink* const link_;
  RpcRouter* const router_;
  const uint32_t listeners_;
  const bool requires_kerberos_;
  rpc::IpcHandle next_handle_ = 0;
  std::map<rpc::IpcHandle, Origin> open_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_FORWARDED_CALLS_H_
