#include "sim/raft_tier/leader_rules.h"

#include <variant>

#include "core/base/concat.h"
#include "sim/oracle/violation.h"
#include "sim/oracle/voter_sets.h"

namespace jfs::sim::raft_tier {

void CheckSilentFollowers(const Setup& setup, const Peer& leader, Micros now,
                          const raft::Input& input, const raft::Output& output) {
  const Memory& memory = *leader.memory;
  const auto silent = [&](NodeId node) {
    return now >= memory.heard_at[node.value - 1] + 2 * ElectionTimeoutOf(setup, leader.id);
  };
  // The follower has asked for it, or the read of the log began while it still answered.
  const bool wanted = std::holds_alternative<raft::FollowerLostState>(input) ||
                      std::holds_alternative<raft::LogRead>(input);
  for (const raft::SendSnapshot& snapshot : output.send_snapshots) {
    if (wanted || !silent(snapshot.to)) continue;
    Violate("snapshot", Concat("n", leader.id.value, " begins a snapshot for n", snapshot.to.value,
                               ", which is silent"));
  }
  if (!memory.disk_low || memory.role.disks_low) return;
  MasterSet answering = 0;
  for (NodeId node(1); node.value <= setup.peers(); ++node) {
    if (node != leader.id && !silent(node)) answering |= SetOf(node);
  }
  const MasterSet voters = VotersOf(memory.raft.membership().configuration, setup.masters);
  if ((voters & SetOf(leader.id)) == 0 || IsMajority(answering, voters)) return;
  Violate("disk-low", Concat("n", leader.id.value,
                             " takes proposals, but each majority needs its nearly full disk"));
}

void CheckKeepsLeading(const Peer& peer, Micros now) {
  const Memory& memory = *peer.memory;
  const bool disk_works =
      memory.writes.empty() || now < memory.written_at + raft::Config().slow_disk;
  const raft::Server* const own = memory.raft.membership().configuration.Find(peer.id);
  const bool leaves = own != nullptr && own->transition == raft::Transition::kLeaves;
  if (peer.state_lost || leaves || !disk_works) return;
  const bool gives_up = peer.leads() ? memory.raft.status().transferring
                                     : memory.role.last_end == raft::LeadershipEnd::kSlowDisk;
  if (!gives_up) return;
  Violate("slow-disk", Concat("n", peer.id.value, " gives up its leadership, but its disk works"));
}

}  // namespace jfs::sim::raft_tier
