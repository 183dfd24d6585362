#ifndef SIM_CLUSTER_DISK_PROMISES_H_
#define SIM_CLUSTER_DISK_PROMISES_H_

#include <map>
#include <vector>

#include "core/base/identity.h"
#include "core/raft/types.h"
#include "sim/master/master.h"

namespace jfs::sim {

// Remembers what each node's disk has reported as durable, because other nodes rely on it.
//
// A disk can forget the end of its log without a trace. Then it looks like a disk that never had
// these entries. No protocol helps if the other nodes hold an acknowledged entry less than a quorum
// of times, or if the node has forgotten its vote. So a destroying fault may remove promised data
// without a trace only if no other node needs it any more.
class DiskPromises {
 public:
  void AfterStep(NodeId node, const Master& master);
  void ForgetDisk(NodeId node) { promised_.erase(node); }

  // Returns true if the node's promises no longer matter. All other nodes must hold durably
  // everything that `node` has promised. They must also have a leader in its term, so that its vote
  // decides nothing. A member that has not made a step yet holds nothing.
  bool OthersHold(NodeId node, const std::vector<NodeId>& members) const;

 private:
  struct Promised {
    raft::Term term;      // current; perhaps not yet durable
    raft::LogIndex last;  // durable
    raft::Term last_term;
    bool recovering = false;  // that mark is the only trace of what it has lost before
  };
  std::map<NodeId, Promised> promised_;
};

}  // namespace jfs::sim

#endif  // SIM_CLUSTER_DISK_PROMISES_H_
