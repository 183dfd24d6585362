#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/raft/text.h"
#include "sim/oracle/violation.h"
#include "sim/raft_tier/group.h"
#include "sim/raft_tier/leader_rules.h"

// When each action is possible, and what it does.
namespace jfs::sim::raft_tier {
namespace {

// Longer than every timer of Raft.
constexpr Duration kAge = 600 * kSecond;

bool Names(const Action& action, const Flight& flight) {
  return flight.to == action.node && flight.from == action.other && flight.kind == action.message;
}

auto FindSnapshot(Memory& memory, NodeId follower) {
  return std::find_if(memory.snapshots.begin(), memory.snapshots.end(),
                      [&](const Memory::Snapshot& one) { return one.to == follower; });
}

}  // namespace

Action Group::NameFlight(Verb verb, size_t index) const {
  const Flight& flight = flights_[index];
  Action action = {.verb = verb, .node = flight.to, .other = flight.from, .message = flight.kind};
  while (++index < flights_.size()) action.number += Names(action, flights_[index]);
  return action;
}

bool Group::Do(const Action& action) {
  if (std::max(action.node, action.other).value > peers_.size()) return false;
  ++actions_;
  if (!Dispatch(Change(action.node), action)) return false;
  if (setup_.timeless) now_ = now_ + kAge;
  return true;
}

bool Group::Dispatch(Peer& peer, const Action& action) {
  const Verb verb = action.verb;
  if (!peer.memory && verb != Verb::kStart && verb != Verb::kDrop) return false;
  switch (verb) {
    case Verb::kReceive:
    case Verb::kDrop:
    case Verb::kDuplicate:
      return TakeFlight(peer, action);
    case Verb::kWrite:
      if (peer.memory->writes.empty()) return false;
      EndWrite(peer);
      return true;
    case Verb::kTick:
      return Tick(peer);
    case Verb::kWait:
      now_ = now_ + action.number * kMillisecond;
      return true;
    case Verb::kPropose:
      return Give(peer, oracle_.MakeProposal(1 + action.number));
    case Verb::kRead:
      return Give(peer, oracle_.MakeRead(action.number == 0 ? raft::ReadRequested::Kind::kLease
                                                            : raft::ReadRequested::Kind::kConfirm));
    case Verb::kApply:
      return Apply(peer);
    case Verb::kFlush:
      return Flush(peer);
    case Verb::kReadLog:
      return ReadLog(peer, action.other);
    case Verb::kInstall:
      return Install(peer, action.other);
    case Verb::kEndSnapshot:
      return EndSnapshot(peer, action.other);
    case Verb::kAskForState:
      return AskForState(peer);
    case Verb::kStart:
      if (peer.memory) return false;
      Start(peer);
      return true;
    case Verb::kTransfer:
      // To itself: the leader chooses.
      return Give(peer,
                  raft::TransferLeadership{action.other == peer.id ? NodeId{} : action.other});
    case Verb::kFreeDisk:
      return std::exchange(peer.memory->disk_low, false) && Give(peer, raft::DiskSpace{false});
    case Verb::kFillDisk:
      return !std::exchange(peer.memory->disk_low, true) &&
             Give(peer, raft::DiskSpace{true}, Timeline::Kind::kFault);
    case Verb::kCrash:
      return Crash(peer, action.number);
    case Verb::kLoseDisk:
    case Verb::kRot:
    case Verb::kLoseState:
      return Destroy(peer, action);
  }
  return false;
}

bool Group::Give(Peer& peer, const raft::Input& input, Timeline::Kind kind) {
  Show(peer, kind, [&] { return ToText(input); });
  Step(peer, input);
  return true;
}

bool Group::TakeFlight(Peer& peer, const Action& action) {
  uint64_t newer = 0;
  const auto found = std::find_if(flights_.rbegin(), flights_.rend(), [&](const Flight& one) {
    return Names(action, one) && newer++ == action.number;
  });
  if (found == flights_.rend()) return false;
  const Flight flight = *found;
  if (action.verb == Verb::kDuplicate) {
    Show(peer, Timeline::Kind::kFault, [] { return "the network duplicates the next message"; });
  } else {
    flights_.erase(found.base() - 1);
  }
  if (action.verb == Verb::kDrop) {
    Show(peer, Timeline::Kind::kFault, [&] { return "never gets " + ToText(flight.message()); });
    return true;
  }
  if (timeline_ != nullptr) {
    timeline_->Add({now_, Timeline::Kind::kMessage, LaneOf(peer.id),
                    "gets " + ToText(flight.message()), LaneOf(flight.from), flight.sent});
  }
  peer.memory->heard_at[flight.from.value - 1] = ClockOf(peer);
  Step(peer, *flight.received);
  return true;
}

bool Group::Tick(Peer& peer) {
  now_ = std::max(now_, DeadlineOf(peer));
  const bool settled = peer.leads() && !peer.memory->raft.status().transferring;
  Give(peer, raft::Tick{});
  if (settled) CheckKeepsLeading(peer, ClockOf(peer));
  return true;
}

bool Group::Apply(Peer& peer) {
  Memory& memory = *peer.memory;
  if (peer.state_lost || memory.applied >= memory.committed) return false;
  while (memory.applied < memory.committed) {
    if (memory.raft.entry(++memory.applied) != nullptr) continue;
    Violate("committed-entry", Concat(LaneOf(peer.id), " has dropped entry ", memory.applied.value,
                                      " before it was applied"));
  }
  memory.state = {oracle_.CommittedAt(memory.applied), memory.raft.membership()};
  return Give(peer, raft::Applied{memory.applied});
}

bool Group::Flush(Peer& peer) {
  if (peer.state_lost || peer.memory->applied <= peer.disk.state.at.index) return false;
  peer.disk.state = peer.memory->state;
  return Give(peer, raft::StateDurable{peer.disk.state.at}, Timeline::Kind::kDisk);
}

bool Group::ReadLog(Peer& peer, NodeId follower) {
  std::vector<raft::ReadLog>& reads = peer.memory->log_reads;
  const auto found = std::find_if(reads.begin(), reads.end(),
                                  [&](const auto& one) { return one.for_follower == follower; });
  if (found == reads.end()) return false;
  const raft::LogRead read = peer.disk.Read(*found);
  reads.erase(found);
  return Give(peer, read);
}

bool Group::Install(Peer& peer, NodeId follower) {
  const auto snapshot = FindSnapshot(*peer.memory, follower);
  if (snapshot == peer.memory->snapshots.end() || snapshot->installed) return false;
  const raft::EntryId at = snapshot->content.at;
  Peer& target = Change(follower);
  if (at.index.value == 0 || !target.memory) return false;
  Memory& memory = *target.memory;
  // A master takes no snapshot from a term that it does not know yet.
  if (memory.role.term < at.term) return false;
  // Entries that were applied to the lost state may have left the memory.
  if (target.state_lost && at.index < memory.applied) return false;
  snapshot->installed = true;
  if (!target.state_lost && at.index <= memory.applied) return true;
  target.state_lost = false;
  target.disk.state = memory.state = snapshot->content;
  memory.applied = at.index;
  return Give(target, raft::SnapshotInstalled{at, memory.state.membership}, Timeline::Kind::kDisk);
}

bool Group::EndSnapshot(Peer& peer, NodeId follower) {
  const auto snapshot = FindSnapshot(*peer.memory, follower);
  if (snapshot == peer.memory->snapshots.end()) return false;
  const raft::SnapshotSent sent = {follower, snapshot->installed, snapshot->content.at};
  peer.memory->snapshots.erase(snapshot);
  return Give(peer, sent);
}

bool Group::AskForState(const Peer& peer) {
  const NodeId leader = peer.memory->role.leader;
  if (!peer.state_lost || leader == NodeId{} || leader == peer.id) return false;
  return this->peer(leader).memory && Give(Change(leader), raft::FollowerLostState{peer.id});
}

bool Group::Crash(Peer& peer, uint64_t surviving_writes) {
  const std::vector<Write>& writes = peer.memory->writes;
  if (surviving_writes > writes.size()) return false;
  for (size_t i = 0; i < surviving_writes; ++i) Store(peer, writes[i]);
  Show(peer, Timeline::Kind::kFault,
       [&] { return Concat("crashes; writes that are lost: ", writes.size() - surviving_writes); });
  Show(peer, Timeline::Kind::kDown, [] { return "is down"; });
  peer.memory.reset();
  return true;
}

bool Group::Destroy(Peer& peer, const Action& action) {
  // The others must be able to repair it.
  const bool all_whole = std::all_of(peers_.begin(), peers_.end(), [](const auto& one) {
    const raft::HardState& hard = one->disk.hard_state;
    return !one->destroyed && !one->state_lost && hard.membership.formed() && !hard.recovering;
  });
  if (!all_whole || peers_.size() < 3) return false;
  if (action.verb == Verb::kLoseState) {
    peer.disk.state = peer.memory->state = {};
    peer.state_lost = true;
    return Give(peer, raft::StateLost{}, Timeline::Kind::kFault);
  }
  Crash(peer, 0);
  peer.destroyed = true;
  if (action.verb == Verb::kRot) {
    peer.disk.Rot(action.number);
    Show(peer, Timeline::Kind::kFault, [] { return "its log rots"; });
  } else {
    peer.disk = {.incarnation = peer.disk.incarnation + 10};
    Show(peer, Timeline::Kind::kFault, [] { return "gets an empty disk"; });
  }
  return true;
}

}  // namespace jfs::sim::raft_tier
