#ifndef SERVER_MASTER_RPC_CALL_FORWARDER_H_
#define SERVER_MASTER_RPC_CALL_FORWARDER_H_

#include <cstdint>
#include <map>

#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/net/forwarding_table.h"
#include "server/master/rpc/forwarding_link.h"
#include "server/master/rpc/node_client.h"
#include "server/master/rpc/rpc_call.h"

namespace jfs::master {

// Passes calls from a follower to the leader (ForwardedCalls), where a refusal would cost time.
//
// Hadoop's client fails over at once the first time, but sleeps for about a second before it tries
// a third master. So only retries are forwarded. The client's next call is refused, which moves it
// on towards the leader without a sleep. The ids of a call stay the same, so the retry cache covers
// all its copies. Lives on the loop's thread.
class CallForwarder {
 public:
  // The pointers must outlive it. `first_id` is as in ForwardingTable.
  CallForwarder(const NodeClient* node, ForwardingLink* link, uint64_t first_id)
      : node_(node), link_(link), table_(first_id) {}

  // Takes over an authorized call that needs the leader, or returns false.
  bool Forward(RpcCall& call, Micros now);
  void OnAnswer(NodeId from, const Forwarding& answer);
  // Abandons the calls that have timed out, or whose leader is gone. Call it after each step.
  void Expire(Micros now);

 private:
  const NodeClient* const node_;
  ForwardingLink* const link_;
  net::ForwardingTable table_;
  std::map<uint64_t, Responder> responders_;  // of the calls in the table
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_CALL_FORWARDER_H_
