#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"

#include "core/node/log_conversion.h"
#include "sim/cluster/cluster.h"
#include "sim/oracle/durability.h"
#include "sim/oracle/violation.h"

// What the operator does with the disks of a cluster, and what oracles find on them.
namespace jfs::sim {

void Cluster::OperatorMovesLogAway(NodeId node, const absl::Status& verdict) {
  if (node != victim_) {
    Violate("stopped", absl::StrCat("node ", node.value,
                                    " calls its disk lost, but nothing of it was destroyed: ",
                                    verdict.ToString()));
  }
  process(node).LoseDisks(DisksLost::kLog);
  ForgetDisk(node);
  if (world_->tracing()) {
    world_->Trace(absl::StrCat("!", MasterName(generation_, node)),
                  "the operator moves the log away");
  }
}

// The disk was prepared for this cluster, and has lost its log since. The master asks for this if
// the others have a leader.
void Cluster::OperatorEmptiesDisk(NodeId node, const absl::Status& verdict) {
  if (node != victim_) {
    Violate("stopped", absl::StrCat("node ", node.value,
                                    " asks for an empty disk, but nothing of it was destroyed: ",
                                    verdict.ToString()));
  }
  const bool led = std::any_of(nodes_.begin(), nodes_.end(), [this](NodeId other) {
    return process(other).running() && process(other).status().serving;
  });
  if (!led) return;
  process(node).LoseDisks(DisksLost::kBoth);
  ForgetDisk(node);
  if (world_->tracing()) {
    world_->Trace(absl::StrCat("!", MasterName(generation_, node)),
                  "the operator empties the disk");
  }
}

// A master that was away does not hold the others back. It may then be too old when it returns.
bool Cluster::OperatorUpgrades(NodeId node, const absl::Status& verdict) {
  const bool asks = absl::StrContains(verdict.message(), "upgrade this master") ||
                    absl::StrContains(verdict.message(), "start the newer version again");
  if (!asks || !mixed() || !IsUpgradeFinal()) return false;
  process(node).Install(&MakeCurrentMaster);
  return true;
}

log::RecoveredLog Cluster::LogOf(NodeId node) const {
  const Process& holder = process(node);
  absl::StatusOr<log::RecoveredLog> log =
      RecoverFiles(holder.disk().DurableFiles(), holder.config().log);
  if (!log.ok()) {
    Violate("recovery", absl::StrCat("log of node ", node.value,
                                     " cannot be recovered: ", log.status().ToString()));
  }
  return *std::move(log);
}

bool Cluster::BeginAgainWith(NodeId left) {
  const uint64_t last = history_.last();
  const raft::EntryId committed = {.index = raft::LogIndex(last), .term = history_.at(last).term};
  if (!Holds(LogOf(left), process(left).state().DurablePosition(), committed)) return false;
  for (const NodeId node : nodes_) {
    process(node).ForgetCopy();
    if (node == left) continue;
    process(node).LoseDisks(DisksLost::kBoth);
    ForgetDisk(node);
  }
  // A backup is a state without a log.
  if (process(left).state().DurablePosition() == committed &&
      world_->Chance(Stream::kNemesis, DecisionKey::Of(last, 79), Ratio{1, 2})) {
    process(left).LoseDisks(DisksLost::kLog);
    ForgetDisk(left);
    probes_->Hit(Probe::kRestores);
  }
  process(left).Rescue();
  raft_oracle_.BeginNewCluster();
  // From now on, all entries of this log are committed.
  const log::RecoveredLog log = LogOf(left);
  const raft::Term term(log.entries.back().term);
  for (const log::LogEntry& entry : log.entries) {
    if (entry.index > last) history_.Observe(left, term, node::FromLog(entry));
  }
  destroyed_ = true;
  return true;
}

void Cluster::CheckFlushed(NodeId node, const node::NodeStatus& status) const {
  const raft::LogIndex durable = process(node).state().DurablePosition().index;
  if (status.phase != node::Phase::kRunning || status.state_durable.index <= durable) return;
  Violate("flush", absl::StrCat("node ", node.value, " may drop its log up to index ",
                                status.state_durable.index.value,
                                ", but its state is only durable up to ", durable.value));
}

void Cluster::CheckDurable(const node::ClientReply& reply) {
  // Once something was destroyed, what disks hold and what they had promised are two things.
  if (destroyed_ || journal_ != nullptr) return;
  probes_->Hit(Probe::kDurabilityChecks);
  size_t holding = 0;
  for (const NodeId node : nodes_) {
    const log::RecoveredLog log = LogOf(node);
    if (log.corrupt) {
      Violate("recovery", absl::StrCat("log of node ", node.value,
                                       " is called corrupt, but nothing was: ", log.corruption));
    }
    if (Holds(log, process(node).state().DurablePosition(), reply.at)) ++holding;
  }
  if (holding <= nodes_.size() / 2) {
    Violate("quorum-durability", absl::StrCat("index ", reply.at.index.value, " of term ",
                                              reply.at.term.value, " is acknowledged, but only ",
                                              holding, " of ", nodes_.size(), " disks hold it"));
  }
}

}  // namespace jfs::sim
