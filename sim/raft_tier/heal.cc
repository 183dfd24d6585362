#include "sim/raft_tier/heal.h"

#include <algorithm>
#include <string>

#include "core/base/concat.h"
#include "core/raft/text.h"
#include "sim/oracle/violation.h"

namespace jfs::sim::raft_tier {
namespace {

// A leader remembers for two minutes that a follower had no state.
constexpr Duration kHealingTime = 180 * kSecond;
// More rounds than this, without a tick, are an endless loop.
constexpr int kMostRounds = 10'000;

[[noreturn]] void GiveUp(const Group& group, const char* why) {
  std::string text = why;
  for (const auto& peer : group.peers()) {
    if (!peer->memory) continue;
    const raft::Status status = peer->memory->raft.status();
    text +=
        Concat(" n", peer->id.value, ": ", ToText(status.role), " term ", status.term.value,
               " last ", status.last_index.value, " applied ", status.applied.value,
               status.recovering ? " recovering" : "", status.state_lost ? " without a state" : "",
               " ", ToText(status.membership), ";");
  }
  Violate("liveness", text);
}

// Returns whether there was work.
bool WorkOneRound(Group* group) {
  bool worked = !group->flights().empty();
  for (size_t left = group->flights().size(); left > 0 && !group->flights().empty(); --left) {
    const bool runs = group->peer(group->flights().front().to).memory.has_value();
    group->Do(group->NameFlight(runs ? Verb::kReceive : Verb::kDrop, 0));
  }
  for (NodeId node(1); node.value <= group->peers().size(); ++node) {
    while (group->Do({Verb::kWrite, node})) worked = true;
    worked |= group->Do({Verb::kApply, node});
    if (!group->peer(node).memory) continue;
    const Memory& memory = *group->peer(node).memory;
    if (!memory.log_reads.empty()) {
      worked |= group->Do({Verb::kReadLog, node, memory.log_reads.front().for_follower});
    }
    if (!memory.snapshots.empty()) {
      const NodeId follower = memory.snapshots.front().to;
      group->Do({Verb::kInstall, node, follower});
      worked |= group->Do({Verb::kEndSnapshot, node, follower});
    }
  }
  return worked;
}

// Each member has caught up, and each removed master that could learn of it has ended.
bool IsWhole(const Group& group, const Peer& peer) {
  const raft::Configuration& committed = group.oracle().configuration();
  if (committed.revision == 0 ? peer.id.value <= group.setup().masters
                              : committed.Find(peer.id) != nullptr) {
    return !peer.destroyed && !peer.state_lost && !peer.memory->role.recovering &&
           peer.memory->applied == group.oracle().committed();
  }
  return !peer.memory ||
         std::ranges::none_of(peer.memory->raft.membership().members, [&](const raft::Member& one) {
           return committed.Find(one.node) != nullptr;
         });
}

}  // namespace

void Heal(Group* group) {
  const Peers& peers = group->peers();
  for (NodeId node(1); node.value <= peers.size(); ++node) {
    group->Do({Verb::kStart, node});
    group->Do({Verb::kFreeDisk, node});
  }
  const Micros limit = group->now() + kHealingTime;
  const raft::LogIndex before = group->oracle().committed();
  const uint64_t reads = group->oracle().reads_served();
  while (group->now() < limit) {
    for (int round = 0; WorkOneRound(group); ++round) {
      if (round == kMostRounds) GiveUp(*group, "the masters never stop talking.");
    }
    const bool served =
        group->oracle().acknowledged() > before && group->oracle().reads_served() > reads;
    const bool whole =
        std::ranges::all_of(peers, [&](const auto& peer) { return IsWhole(*group, *peer); });
    if (served && whole && !group->oracle().configuration().changing()) return;
    const auto next = std::ranges::min_element(peers, {}, [&](const auto& peer) {
      return peer->memory ? group->DeadlineOf(*peer) : kNever;
    });
    group->Do({Verb::kTick, (*next)->id});
    for (NodeId node(1); node.value <= peers.size(); ++node) {
      group->Do({Verb::kAskForState, node});
      if (served || !group->peer(node).leads()) continue;
      group->Do({Verb::kPropose, node});
      group->Do({Verb::kRead, node});
    }
  }
  GiveUp(*group, "without faults, the cluster does not become whole.");
}

}  // namespace jfs::sim::raft_tier
