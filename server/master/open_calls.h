#ifndef SERVER_MASTER_OPEN_CALLS_H_
#define SERVER_MASTER_OPEN_CALLS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "absl/container/flat_hash_map.h"

#include "core/base/time.h"
#include "core/node/io.h"
#include "server/master/audit/audit_trail.h"
#include "server/master/latency/write_times.h"
#include "server/master/rpc/node_client.h"

namespace jfs::master {

// The calls that wait for a reply of the node. Each passes here on both ways, so this is also where
// it is audited and timed.
class OpenCalls {
 public:
  static constexpr Duration kCancelInterval = 20 * kMillisecond;

  // `audit` is null if the audit log is off, and else must outlive this object.
  explicit OpenCalls(AuditTrail* audit = nullptr) : audit_(audit) {}

  // These remember `done`, and return the input for the node.
  node::ClientCommand Add(Micros now, ns::Command&& command, const CallContext& context,
                          NodeClient::Done done);
  node::ClientRead Add(ns::ReadRequest request, ns::Position seen, const CallContext& context,
                       NodeClient::Done done);
  node::CallHandle Add(NodeClient::Done done);

  // Calls the callbacks in order, which may add calls. `lease_valid` is asked at most once, when
  // the first reply that relies on the leader lease is about to leave: the process may have been
  // paused since the node decided it. REQUIRES: the calls are open.
  void Answer(Micros now, std::vector<node::ClientReply> replies,
              const std::function<bool()>& lease_valid);

  // Returns the commands whose connections have closed, each once. Call it before each step of the
  // node. It looks at all open commands, but only every kCancelInterval.
  node::CancelCommands TakeDisconnected(Micros now);

  size_t size() const { return calls_.size(); }
  WriteTimes& write_times() { return write_times_; }

 private:
  struct Call {
    NodeClient::Done done;
    std::optional<Micros> begun = {};  // of a command that is timed
    rpc::ClosedFlag closed = nullptr;  // of a command that can still be cancelled
  };

  node::CallHandle Open(Call call);

  AuditTrail* audit_;
  absl::flat_hash_map<uint64_t, Call> calls_;
  Micros next_look_;
  uint64_t next_call_ = 1;
  WriteTimes write_times_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_OPEN_CALLS_H_
