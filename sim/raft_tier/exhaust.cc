#include "sim/raft_tier/exhaust.h"

#include <array>
#include <vector>

#include "absl/container/flat_hash_set.h"

#include "core/base/hash.h"
#include "core/raft/digest.h"
#include "sim/raft_tier/group.h"

namespace jfs::sim::raft_tier {
namespace {

constexpr uint64_t kStatesBetweenCalls = 1 << 14;

// Covers what the actions of this search can change.
uint64_t DigestPeer(const Peer& peer) {
  uint64_t hash = raft::Digest(peer.disk.hard_state);
  const auto add = [&](auto... numbers) { ((hash = HashCombine(hash, numbers)), ...); };
  add(peer.disk.incarnation.value, peer.destroyed);
  for (const raft::Entry& entry : peer.disk.entries) add(raft::Digest(entry));
  if (!peer.memory) return hash;
  add(peer.memory->raft.Digest());
  for (const Write& write : peer.memory->writes) add(raft::Digest(write.persist));
  for (const auto& [after, message] : peer.memory->held) add(after.value, raft::Digest(message));
  return hash;
}

struct State {
  Group group;
  Bound left;
  std::array<uint64_t, kMostMasters> peer_digests{};

  void DigestAgain(NodeId node) { peer_digests[node.value - 1] = DigestPeer(group.peer(node)); }

  uint64_t Digest() const {
    uint64_t hash = group.oracle().Digest();
    for (const uint64_t count :
         {left.ticks, left.commands, left.crashes, left.duplicates, left.lost_disks}) {
      hash = HashCombine(hash, count);
    }
    for (const uint64_t digest : peer_digests) hash = HashCombine(hash, digest);
    // The order matters only within a link.
    std::array<std::array<uint8_t, kMostMasters>, kMostMasters> older{};
    for (const Flight& flight : group.flights()) {
      hash += HashCombine(raft::Digest(flight.message()),
                          older[flight.from.value - 1][flight.to.value - 1]++);
    }
    return hash;
  }

  std::vector<Action> ListActions() const {
    std::vector<Action> actions;
    for (const auto& peer : group.peers()) {
      // A master that stays down is like one that gets nothing.
      if (peer->ended()) continue;
      if (!peer->memory) return {{Verb::kStart, peer->id}};
      const size_t writes = peer->memory->writes.size();
      if (writes > 0) actions.push_back({Verb::kWrite, peer->id});
      if (left.ticks > 0) actions.push_back({Verb::kTick, peer->id});
      if (left.commands > 0 && peer->leads()) actions.push_back({Verb::kPropose, peer->id});
      if (left.lost_disks > 0) actions.push_back({Verb::kLoseDisk, peer->id});
      for (size_t surviving = 0; left.crashes > 0 && surviving <= writes; ++surviving) {
        actions.push_back({.verb = Verb::kCrash, .node = peer->id, .number = surviving});
      }
    }
    for (size_t i = 0; i < group.flights().size(); ++i) {
      actions.push_back(group.NameFlight(Verb::kReceive, i));
      // This makes room, so that an older message can stay.
      if (left.link_messages > 1) actions.push_back(group.NameFlight(Verb::kDrop, i));
      if (left.duplicates > 0) actions.push_back(group.NameFlight(Verb::kDuplicate, i));
    }
    return actions;
  }

  bool Do(const Action& action) {
    if (!group.Do(action)) return false;
    DigestAgain(action.node);
    left.ticks -= action.verb == Verb::kTick;
    left.commands -= action.verb == Verb::kPropose;
    left.crashes -= action.verb == Verb::kCrash;
    left.duplicates -= action.verb == Verb::kDuplicate;
    left.lost_disks -= action.verb == Verb::kLoseDisk;
    return true;
  }
};

// Depth first, so that only the states of one path are in memory.
struct Visitor {
  const std::function<bool(uint64_t)>& go_on;
  Script path;
  absl::flat_hash_set<uint64_t> seen;
  Exhausted result;

  // Returns false if the search was given up.
  bool Visit(const State& state, uint64_t digest) {
    if (!seen.insert(digest).second) return true;
    if (++result.states % kStatesBetweenCalls == 0 && !go_on(result.states)) return false;
    for (const Action& action : state.ListActions()) {
      path.actions.push_back(action);
      State next = state;
      if (!next.Do(action)) {
        path.actions.pop_back();
        continue;
      }
      const uint64_t next_digest = next.Digest();
      ++result.transitions;
      result.digest += HashCombine(digest, next_digest);
      if (!Visit(next, next_digest)) return false;
      path.actions.pop_back();
    }
    return true;
  }
};

}  // namespace

Exhausted Exhaust(const Bound& bound, const Subject& subject,
                  const std::function<bool(uint64_t states)>& go_on) {
  const Setup setup = {.masters = bound.masters,
                       .instant_disks = bound.instant_disks,
                       .timeless = 1,
                       .link_messages = bound.link_messages,
                       .spares = bound.joining,
                       .joining = bound.joining,
                       .leaving = bound.leaving};
  Visitor visitor = {go_on, {setup}};
  const std::optional<Violation> violation = CatchViolation([&] {
    State first = {Group(setup, subject, nullptr), bound};
    for (NodeId node(1); node.value <= setup.peers(); ++node) first.DigestAgain(node);
    visitor.result.complete = visitor.Visit(first, first.Digest());
  });
  if (violation) visitor.result.failing = visitor.path;
  return visitor.result;
}

}  // namespace jfs::sim::raft_tier
