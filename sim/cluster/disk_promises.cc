#include "sim/cluster/disk_promises.h"

#include <algorithm>

namespace jfs::sim {

void DiskPromises::AfterStep(NodeId node, const Master& master) {
  const node::NodeStatus& status = master.status();
  if (status.phase == node::Phase::kRecovering || status.phase == node::Phase::kStopped) return;
  const raft::Status& raft = status.raft;
  Promised& promised = promised_[node];
  promised.term = raft.term;
  promised.last = raft.durable;
  promised.recovering = raft.recovering;
  // If the entry is no longer in memory, its term is unknown. Then no other node counts as holding
  // it.
  const raft::Entry* entry = master.entry(raft.durable);
  promised.last_term = raft.durable == raft.last_index ? raft.last_term
                       : entry != nullptr              ? entry->term
                                                       : raft::Term();
}

bool DiskPromises::OthersHold(NodeId node, const std::vector<NodeId>& members) const {
  const auto mine = promised_.find(node);
  if (mine == promised_.end()) return true;
  const Promised& promise = mine->second;
  if (promise.recovering || promise.last_term != promise.term) return false;
  // If the last terms are equal and the other log is at least as long, it contains the promised log
  // (log matching).
  return std::ranges::all_of(members, [&](NodeId member) {
    const auto other = promised_.find(member);
    return other != promised_.end() && other->second.last_term == promise.term &&
           other->second.last >= promise.last;
  });
}

}  // namespace jfs::sim
