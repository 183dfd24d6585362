#ifndef CORE_NODE_RAFT_STATE_REQUEST_H_
#define CORE_NODE_RAFT_STATE_REQUEST_H_

#include <string>
#include <utility>

#include "absl/status/status.h"

#include "core/node/raft/step_context.h"

namespace jfs::node {

// Exists while a master has a good log but no usable state, and asks the leader for a snapshot. The
// master keeps voting meanwhile, because its votes and acknowledgements are in the log.
class StateRequest {
 public:
  // If there is a leader, but no master can send a state for this long, all their disks may have
  // had a transient fault. The process then exits, and its next start tries the old state again.
  static constexpr Duration kTimeout = 300 * kSecond;

  // `reason` says why the state cannot be used.
  StateRequest(NodeId self, std::string reason, Micros now)
      : self_(self), reason_(std::move(reason)), deadline_(now + kTimeout) {}

  // Sends the request if it is due. Returns Unavailable after the timeout.
  absl::Status Step(const StepContext& step);
  // Restarts the timeout, because a snapshot is promised or arriving.
  void Extend(Micros now) { deadline_ = now + kTimeout; }
  Micros NextDeadline(Micros now, NodeId leader) const;

  const std::string& reason() const { return reason_; }

 private:
  Micros SendDue(Micros now, NodeId leader) const;

  const NodeId self_;
  const std::string reason_;
  Micros deadline_;
  NodeId sent_to_;
  Micros sent_at_;
  Duration backoff_ = 0;
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_STATE_REQUEST_H_
