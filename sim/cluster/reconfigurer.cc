#include "sim/cluster/reconfigurer.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/base/random.h"
#include "core/raft/text.h"
#include "sim/oracle/protocol_oracle.h"

namespace jfs::sim {

bool Reconfigurer::busy() const {
  const raft::Configuration& committed = cluster_->history().configuration();
  return committed.changing() || (request_.has_value() && request_->revision == committed.revision);
}

void Reconfigurer::Round(uint64_t round) {
  const CommittedHistory& history = cluster_->history();
  if (cluster_->mixed() || history.last() == 0 || !history.at(history.last()).readable) return;
  const raft::Configuration& committed = history.configuration();
  if (request_.has_value() && request_->revision != committed.revision) {
    aborted_ = std::exchange(request_, std::nullopt)->abort;
    was_changing_ = true;
  }
  if (!committed.changing() && std::exchange(was_changing_, false)) {
    probes_->Hit(aborted_ ? Probe::kMasterChangesAborted : Probe::kMasterChanges);
  }
  ShutDownRemoved(round);
  // A new request also replaces one that is refused.
  if (world_->Fault(FaultKind::kChangeMasters, DecisionKey::Of(round, 300),
                    {1, committed.changing() ? 40u : 10u})) {
    request_ = committed.changing() ? raft::ChangeRequest{.abort = true} : Draw(round);
    request_->revision = committed.revision;
    has_begun_ = true;
    if (world_->tracing()) world_->Trace("!", ToText(raft::Input(*request_)));
  }
  if (!request_.has_value()) return;
  for (const NodeId node : cluster_->members()) {
    cluster_->process(node).Take(node::ChangeMasters{node::CallHandle(), *request_});
  }
}

raft::ChangeRequest Reconfigurer::Draw(uint64_t round) {
  Random random(world_->Draw(Stream::kNemesis, DecisionKey::Of(round, 301)));
  const raft::Configuration& committed = cluster_->history().configuration();
  raft::ChangeRequest request = {.as_learners = random.Chance(1, 5)};
  std::vector<NodeId> voters;
  for (const NodeId node : cluster_->members()) {
    request.initial_addresses.push_back(Cluster::AddressOf(node));
    if (committed.revision == 0 || committed.Find(node)->voter) {
      voters.push_back(node);
    } else if (random.Chance(1, 3)) {
      request.remove.push_back(node);
    }
  }
  NodeId last = std::max(committed.last_node, cluster_->members().back());
  const uint64_t added = std::min(random.Between(0, request.as_learners ? 1 : 3),
                                  ProtocolOracle::kMostMasters - last.value);
  while (request.add.size() < added) {
    if (++last > cluster_->nodes().back()) {
      world_->After(random.Between(0, 3 * kSecond),
                    [this, node = cluster_->AddMachine()] { cluster_->StartIfDown(node); });
    }
    request.add.push_back(Cluster::AddressOf(last));
  }
  const uint64_t wanted = random.Between(3, 5), gained = request.as_learners ? 0 : added;
  while (voters.size() + gained > wanted) {
    const auto leaves = voters.begin() + static_cast<ptrdiff_t>(random.Below(voters.size()));
    request.remove.push_back(*leaves);
    voters.erase(leaves);
  }
  return request;
}

// Until then, a supervisor starts a removed master again and again.
void Reconfigurer::ShutDownRemoved(uint64_t round) {
  for (const raft::Server& removed : cluster_->history().configuration().removed) {
    const NodeId node = removed.node;
    if (!shut_down_.insert(node).second) continue;
    const DecisionKey decision = DecisionKey::Of(round, 302, node.value);
    world_->After(world_->Between(Stream::kNemesis, decision, 0, 20 * kSecond), [this, node] {
      cluster_->LeaveDown(node);
      cluster_->Crash(node, kSecond);
    });
  }
}

}  // namespace jfs::sim
