#include "sim/raft_tier/explorer.h"

#include "absl/container/inlined_vector.h"

namespace jfs::sim::raft_tier {
namespace {

// An event is an action that nothing waits for. It is on in one run of `one_in`.
struct EventOdds {
  Verb verb;
  uint32_t weight;
  uint32_t one_in;
};
constexpr EventOdds kEvents[] = {
    {Verb::kTick, 24, 1},       {Verb::kStart, 24, 1},    {Verb::kAskForState, 8, 1},
    {Verb::kFreeDisk, 4, 1},    {Verb::kPropose, 6, 1},   {Verb::kRead, 6, 3},
    {Verb::kWait, 3, 2},        {Verb::kFlush, 16, 2},    {Verb::kEndSnapshot, 8, 2},
    {Verb::kTransfer, 3, 3},    {Verb::kDrop, 12, 2},     {Verb::kDuplicate, 12, 3},
    {Verb::kCrash, 6, 2},       {Verb::kFillDisk, 1, 8},  {Verb::kLoseDisk, 2, 6},
    {Verb::kRot, 2, 6},         {Verb::kLoseState, 2, 6}, {Verb::kChange, 6, 1},
    {Verb::kLeaderGone, 24, 1},
};

bool HasBit(uint64_t bits, NodeId node) { return (bits >> (node.value - 1) & 1) != 0; }

}  // namespace

Explorer::Explorer(uint64_t seed, const Setup& setup)
    : random_(Mix64(seed)),
      event_interval_(uint64_t{4} << random_.Below(4)),
      neglect_interval_(uint64_t{8} << random_.Below(5)),
      in_order_(random_.Chance(1, 2)),
      loses_(random_.Chance(1, 2)) {
  for (const auto& [verb, weight, one_in] : kEvents) {
    if ((verb == Verb::kChange && !setup.changes) || (verb == Verb::kLeaderGone && !setup.rumors) ||
        !random_.Chance(1, one_in))
      continue;
    weights_[static_cast<size_t>(verb)] = weight << random_.Below(3);
    all_weights_ += weights_[static_cast<size_t>(verb)];
  }
}

void Explorer::DrawNeglect(const Group& group) {
  side_ = random_.Next();
  bridges_ = random_.Chance(1, 4) ? random_.Next() : 0;
  stalled_disks_ = random_.Chance(1, 3) ? uint64_t{1} << random_.Below(group.peers().size()) : 0;
}

Action Explorer::Pick(const Group& group) {
  // A branch begins in a rare state, which is often over after a few steps.
  const uint64_t interval = side_ == 0 ? 2 : neglect_interval_;
  if (random_.Chance(1, interval)) DrawNeglect(group);
  if (random_.Chance(1, event_interval_)) return PickEvent(group);
  const std::optional<Action> work = PickWork(group);
  return work ? *work : PickEvent(group);
}

std::optional<Action> Explorer::PickWork(const Group& group) {
  absl::InlinedVector<size_t, 64> arriving;
  uint64_t links = 0;
  for (size_t i = 0; i < group.flights().size(); ++i) {
    const Flight& flight = group.flights()[i];
    const uint64_t link = uint64_t{1} << (flight.from.value * kMostMasters + flight.to.value);
    const bool across = HasBit(side_, flight.from) != HasBit(side_, flight.to);
    if ((across && (bridges_ & link) == 0) || !group.peer(flight.to).memory) {
      if (loses_) return group.NameFlight(Verb::kDrop, i);
      continue;
    }
    if (!in_order_ || (links & link) == 0) arriving.push_back(i);
    links |= link;
  }
  absl::InlinedVector<Action, 4 * kMostMasters> local;
  for (const auto& peer : group.peers()) {
    if (!peer->memory || HasBit(stalled_disks_, peer->id)) continue;
    const Memory& memory = *peer->memory;
    if (!memory.writes.empty()) local.push_back({Verb::kWrite, peer->id});
    if (memory.applied < memory.committed && !peer->state_lost) {
      local.push_back({Verb::kApply, peer->id});
    }
    for (const raft::ReadLog& read : memory.log_reads) {
      local.push_back({Verb::kReadLog, peer->id, read.for_follower});
    }
    for (const Memory::Snapshot& snapshot : memory.snapshots) {
      if (HasBit(side_, peer->id) != HasBit(side_, snapshot.to)) continue;
      const bool ends = snapshot.installed || random_.Chance(1, 8);
      local.push_back({ends ? Verb::kEndSnapshot : Verb::kInstall, peer->id, snapshot.to});
    }
  }
  if (arriving.empty() && local.empty()) return std::nullopt;
  const size_t pick = random_.Below(arriving.size() + local.size());
  if (pick < local.size()) return local[pick];
  return group.NameFlight(Verb::kReceive, arriving[pick - local.size()]);
}

Action Explorer::PickEvent(const Group& group) {
  size_t index = 0;
  for (uint64_t left = random_.Below(all_weights_); left >= weights_[index]; ++index) {
    left -= weights_[index];
  }
  const auto verb = static_cast<Verb>(index);
  if (NamesMessage(verb) && !group.flights().empty()) {
    return group.NameFlight(verb, random_.Below(group.flights().size()));
  }
  const auto any_master = [&] { return NodeId(random_.Between(1, group.peers().size())); };
  Action action = {verb, any_master()};
  // Calls mostly go to a leader. Other events prefer one a little.
  const bool call = verb == Verb::kPropose || verb == Verb::kRead || verb == Verb::kTransfer ||
                    verb == Verb::kChange;
  for (int tries = call ? 8 : 1; tries > 0 && !group.peer(action.node).leads(); --tries) {
    action.node = any_master();
  }
  if (verb == Verb::kTransfer || verb == Verb::kEndSnapshot) action.other = any_master();
  if (verb == Verb::kWait) action.number = random_.Between(1, 700);
  if (verb == Verb::kChange && random_.Chance(15, 16)) {
    // Each master leaves in one request of four.
    const uint64_t bits = random_.Next();
    action.number = (bits & bits >> 7) % 128 + 128 * random_.Below(4);
    if (random_.Chance(1, 6)) action.number += 512;
  }
  if (verb == Verb::kRot) action.number = random_.Below(4);
  if (verb == Verb::kPropose || verb == Verb::kRead || verb == Verb::kCrash) {
    action.number = random_.Chance(1, 3);
  }
  return action;
}

}  // namespace jfs::sim::raft_tier
