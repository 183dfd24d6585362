#include "sim/raft_tier/group.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/str_split.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/raft/codec.h"
#include "core/raft/io.h"
#include "core/raft/text.h"
#include "sim/oracle/violation.h"
#include "sim/oracle/voter_sets.h"
#include "sim/raft_tier/peer.h"
#include "sim/raft_tier/setup.h"

namespace jfs::sim::raft_tier {
namespace {

// Oracles for what a leader owes the operator. To break these rules loses no data, but makes a
// cluster slow or fills its disks. These functions can throw a Violation. `now` is the time of the
// master's clock.

// Call it after each step of a leader.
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

// Call it after each step of a leader.
void CheckSnapshotBackoff(const Setup& setup, const Peers& peers, const Peer& leader, Micros now,
                          const raft::Output& output) {
  for (const raft::SendSnapshot& snapshot : output.send_snapshots) {
    const size_t index = snapshot.to.value - 1;
    // A leader starts afresh with a follower that has restarted, or that joins again.
    if (peers[index]->starts > 1 || index >= setup.masters) continue;
    if (now >= leader.memory->snapshot_failed_at[index] + raft::Config().heartbeat_interval)
      continue;
    Violate("snapshot", Concat("n", leader.id.value, " repeats a failed snapshot for n",
                               snapshot.to.value, " without a backoff"));
  }
}

// Call it after a tick of a master that led before it, and was not handing that over.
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

// Ticks of a true clock in a millisecond. Others differ by as much as Raft allows.
constexpr uint64_t kTrueRate = 1000;
constexpr uint64_t kRateError = 24;
// Raft takes time zero for "never".
constexpr Duration kUptime = 3600 * kSecond;

std::string DescribeWrite(const Write& write) {
  const raft::Persist& persist = write.persist;
  std::string text = "disk:";
  if (persist.token.value == 0) text += " drops entries up to " + ToText(write.compact_through);
  if (const auto& hard = persist.hard_state) {
    text += Concat(" term ", hard->term.value, hard->recovering ? " recovering" : "");
    if (hard->voted_for != NodeId{}) text += Concat(" vote n", hard->voted_for.value);
  }
  if (persist.reset_to) text += " begins again after " + ToText(*persist.reset_to);
  if (persist.truncate_from) text += Concat(" cuts from ", persist.truncate_from->value);
  if (!persist.entries.empty()) text += " entries";
  for (const raft::Entry& entry : persist.entries) text += " " + ToText(entry);
  return text;
}

// Longer than every timer of Raft.
constexpr Duration kAge = 600 * kSecond;

bool Names(const Action& action, const Flight& flight) {
  return flight.to == action.node && flight.from == action.other && flight.kind == action.message;
}

// Returns whether the voters of the present and of the end of a change can do without `victim`.
bool Survives(const raft::Configuration& configuration, NodeId victim) {
  return IsMajority(~SetOf(victim), VotersOf(configuration, 0)) &&
         HasLivingMajority(configuration, [&](NodeId node) { return node != victim; });
}

auto FindSnapshot(Memory& memory, NodeId follower) {
  return std::find_if(memory.snapshots.begin(), memory.snapshots.end(),
                      [&](const Memory::Snapshot& one) { return one.to == follower; });
}

}  // namespace

Group::Group(const Setup& setup, const Subject& subject, Timeline* timeline)
    : setup_(setup), subject_(subject), timeline_(timeline), oracle_(setup) {
  const raft::Membership first = FirstMembership(setup);
  for (NodeId node(1); node.value <= setup.peers(); ++node) {
    peers_.push_back(std::make_shared<Peer>(Peer{node, {Incarnation(node.value)}}));
    if (first.Includes(node)) peers_.back()->disk.hard_state.membership = first;
  }
  for (const auto& peer : peers_) Start(*peer);
}

Peer& Group::Change(NodeId node) {
  std::shared_ptr<Peer>& peer = peers_[node.value - 1];
  if (peer.use_count() > 1) peer = std::make_shared<Peer>(*peer);
  return *peer;
}

uint64_t Group::ClockRateOf(const Peer& peer) const {
  if (!setup_.uneven_clocks) return kTrueRate;
  return peer.id.value <= 2 ? kTrueRate - kRateError : kTrueRate + kRateError;
}

Micros Group::ClockOf(const Peer& peer) const {
  return Micros(kUptime + now_.value * ClockRateOf(peer) / kTrueRate);
}

Micros Group::DeadlineOf(const Peer& peer) const {
  const uint64_t rate = ClockRateOf(peer);
  return Micros(((peer.memory->deadline.value - kUptime) * kTrueRate + rate - 1) / rate);
}

void Group::Start(Peer& peer) {
  raft::Recovered recovered = peer.disk.Recover();
  const raft::LogIndex applied = recovered.applied;
  peer.state_lost = recovered.state_lost;
  const uint64_t seed = HashCombine(peer.id.value, ++peer.starts);
  peer.memory.emplace(
      Memory{.raft = raft::Raft(MakeConfig(setup_, subject_, {peer.id, peer.disk.incarnation}),
                                std::move(recovered), ClockOf(peer), seed),
             .state = peer.state_lost ? node::AppliedRow() : peer.disk.state,
             .committed = applied,
             .applied = applied});
  Show(peer, Timeline::Kind::kFollows,
       [&] { return "starts; its log ends with " + ToText(peer.disk.last()); });
  Step(peer, raft::Tick{});
}

void Group::Step(Peer& peer, const raft::Input& input) {
  Memory& memory = *peer.memory;
  const Micros now = ClockOf(peer);
  const bool led = peer.leads();
  raft::Output output = memory.raft.Step(now, input);
  CHECK(!output.contradicted) << "the leader contradicts a committed entry (3.6.3)";
  memory.role = memory.raft.role_summary();
  if (timeline_ != nullptr) ShowStep(peer, led, output);
  oracle_.SeeStep(peers_, peer, output);
  if (peer.leads()) {
    if (!led) {
      memory.heard_at.fill(now);
      memory.snapshot_failed_at = {};
    }
    CheckSnapshotBackoff(setup_, peers_, peer, now, output);
    CheckSilentFollowers(setup_, peer, now, input, output);
    for (const auto& one : peers_) oracle_.CheckLease(*one, ClockOf(*one));
  }
  CarryOut(peer, std::move(output));
  while (setup_.instant_disks && !memory.writes.empty()) EndWrite(peer);
}

void Group::ShowStep(const Peer& peer, bool led, const raft::Output& output) {
  const std::string effects = ToText(output);
  for (const absl::string_view effect : absl::StrSplit(effects, '\n', absl::SkipEmpty()))
    Show(peer, Timeline::Kind::kNote,
         [&] { return Concat("  ", ToText(peer.memory->role.role), ": ", effect); });
  const uint64_t term = peer.memory->role.term.value;
  if (peer.leads() && !led) {
    Show(peer, Timeline::Kind::kLeads, [&] { return Concat("leads term ", term); });
  } else if (!peer.leads() && led) {
    Show(peer, Timeline::Kind::kFollows, [&] { return Concat("follows in term ", term); });
  }
  if (output.committed.empty()) return;
  Show(peer, Timeline::Kind::kCommit,
       [&] { return Concat("commits up to index ", output.committed.end.value - 1); });
}

void Group::CarryOut(Peer& peer, raft::Output output) {
  Memory& memory = *peer.memory;
  memory.deadline = output.next_deadline;
  if (output.persist) memory.writes.push_back({.persist = *std::move(output.persist)});
  if (output.compact_below != raft::LogIndex{}) {
    memory.writes.push_back({.compact_through = {output.compact_below - 1, output.compact_term}});
  }
  for (raft::Message& message : output.send) Send(peer, std::move(message));
  for (raft::Message& message : output.after_durable) {
    if (output.after <= memory.written) {
      Send(peer, std::move(message));
    } else {
      memory.held.push_back({output.after, std::move(message)});
    }
  }
  if (!output.committed.empty()) memory.committed = output.committed.end - 1;
  for (const raft::SendSnapshot& order : output.send_snapshots) {
    memory.snapshots.push_back({order.to, memory.state, memory.role.term});
  }
  memory.log_reads.insert(memory.log_reads.end(), output.read_log.begin(), output.read_log.end());
}

void Group::Send(const Peer& from, raft::Message message) {
  const NodeId to = message.to;
  if (to == from.id || to == NodeId{} || to.value > peers_.size()) {
    Violate("send", "nobody can get " + ToText(message));
  }
  oracle_.SeeMessage(from, message);
  if (setup_.codec) {
    auto decoded = raft::DecodeMessage(SharedBytes(raft::EncodeMessage(message)));
    if (!decoded) Violate("send", "nobody can decode " + ToText(message));
    message = *std::move(decoded);
  }
  const auto on_link = [&](const Flight& one) { return one.from == from.id && one.to == to; };
  uint64_t under_way = std::count_if(flights_.begin(), flights_.end(), on_link);
  for (; under_way >= setup_.link_messages; --under_way) {
    const auto oldest = std::find_if(flights_.begin(), flights_.end(), on_link);
    // Each message gets a chance to arrive.
    if (oldest->action == actions_) break;
    flights_.erase(oldest);
  }
  const MessageKind kind = KindOf(message);
  flights_.push_back({from.id, to, kind,
                      std::make_shared<const raft::Input>(raft::Received{std::move(message)}),
                      actions_, timeline_ == nullptr ? 0 : timeline_->newest()});
}

void Group::Store(Peer& peer, const Write& write) {
  Show(peer, Timeline::Kind::kDisk, [&] { return DescribeWrite(write); });
  oracle_.SeeWrite(peer, write);
  const bool was_recovering = peer.disk.hard_state.recovering;
  peer.disk.Take(write);
  if (was_recovering && !peer.disk.hard_state.recovering) peer.destroyed = false;
}

void Group::EndWrite(Peer& peer) {
  Memory& memory = *peer.memory;
  const Write write = std::move(memory.writes.front());
  memory.writes.erase(memory.writes.begin());
  Store(peer, write);
  if (write.persist.token == raft::PersistToken{}) return;
  memory.written = write.persist.token;
  memory.written_at = ClockOf(peer);
  const auto free = [&](const Memory::Held& held) { return held.after <= memory.written; };
  for (Memory::Held& held : memory.held) {
    if (free(held)) Send(peer, std::move(held.message));
  }
  std::erase_if(memory.held, free);
  const raft::EntryId last = write.persist.entries.empty() ? raft::EntryId{} : peer.disk.last();
  Step(peer, raft::Durable{.token = memory.written, .term = last.term, .last = last.index});
}

// ---- Actions ----
//
// When each action is possible, and what it does.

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
  if (const Peer& acted = peer(action.node); acted.memory && acted.ended()) {
    Show(acted, Timeline::Kind::kDown, [] { return "was removed, and ends"; });
    Change(action.node).memory.reset();
  }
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
      if (peer.memory || peer.ended()) return false;
      Start(peer);
      return true;
    case Verb::kTransfer:
      // To itself: the leader chooses.
      return Give(peer,
                  raft::TransferLeadership{action.other == peer.id ? NodeId{} : action.other});
    case Verb::kFreeDisk:
      return std::exchange(peer.memory->disk_low, false) && Give(peer, raft::DiskSpace{false});
    case Verb::kChange:
      return AskForChange(peer, action.number);
    case Verb::kFillDisk:
      return !std::exchange(peer.memory->disk_low, true) &&
             Give(peer, raft::DiskSpace{true}, Timeline::Kind::kFault);
    case Verb::kLeaderGone:
      return Give(peer, raft::PeerGone{peer.memory->role.leader}, Timeline::Kind::kFault);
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
  // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): the original may be erased.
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
  if (!sent.ok && snapshot->term == peer.memory->role.term)
    peer.memory->snapshot_failed_at[follower.value - 1] = ClockOf(peer);
  peer.memory->snapshots.erase(snapshot);
  return Give(peer, sent);
}

bool Group::AskForState(const Peer& peer) {
  const NodeId leader = peer.memory->role.leader;
  if (!peer.state_lost || leader == NodeId{} || leader == peer.id) return false;
  return this->peer(leader).memory && Give(Change(leader), raft::FollowerLostState{peer.id});
}

bool Group::AskForChange(Peer& peer, uint64_t number) {
  const raft::Membership& known = peer.memory->raft.membership();
  raft::ChangeRequest request = {.revision = known.configuration.revision,
                                 .abort = number == 0,
                                 .as_learners = (number & 512) != 0};
  for (const raft::Member& member : known.members) {
    request.initial_addresses.push_back(AddressOf(member.node));
    if ((number % 128 & SetOf(member.node)) != 0) request.remove.push_back(member.node);
  }
  NodeId spare(std::max(known.configuration.last_node.value, setup_.masters));
  while (request.add.size() < number / 128 % 4 && ++spare <= peers_.back()->id) {
    request.add.push_back(AddressOf(spare));
  }
  // A leader cannot know that a disk was lost a moment ago. One or two voters do not survive that.
  raft::Configuration next;
  if (BeginChange(
          known, request, [](NodeId) { return true; }, &next) == raft::ChangeOutcome::kBegun) {
    for (const auto& one : peers_) {
      if ((one->destroyed || one->state_lost) && !Survives(next, one->id)) return false;
    }
  }
  return Give(peer, request);
}

// The others must be able to repair the victim, under each configuration that may still count.
bool Group::MayDestroy(const Peer& victim) const {
  const raft::Configuration& committed = oracle_.configuration();
  const auto is_member = [&](NodeId node) {
    return committed.revision == 0 ? node.value <= setup_.masters : committed.Find(node) != nullptr;
  };
  const auto endangers = [&](const raft::Entry& entry) {
    return entry.kind == raft::EntryKind::kConfiguration && entry.index > oracle_.committed() &&
           !Survives(raft::DecodeConfiguration(entry.payload.view()).value(), victim.id);
  };
  if (!is_member(victim.id)) return false;
  if (committed.revision == 0 ? setup_.masters < 3 : !Survives(committed, victim.id)) return false;
  size_t unformed = 0;
  for (const auto& one : peers_) {
    const raft::HardState& hard = one->disk.hard_state;
    if (one->id.value <= setup_.masters)
      unformed += one->id == victim.id || !hard.membership.formed();
    if (!is_member(one->id)) continue;
    if (one->destroyed || one->state_lost || hard.recovering || !hard.membership.formed())
      return false;
    // After a crash, this master would need the voters that its disk knows.
    const MasterSet known = VotersOf(hard.membership.configuration, setup_.masters);
    if (!IsMajority(~SetOf(victim.id), known) ||
        std::ranges::any_of(one->disk.entries, endangers)) {
      return false;
    }
    for (const Write& write : one->memory ? one->memory->writes : std::vector<Write>()) {
      if (std::ranges::any_of(write.persist.entries, endangers)) return false;
    }
  }
  // Empty disks of all first masters would form a second cluster.
  return unformed < setup_.masters;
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
  if (!MayDestroy(peer)) return false;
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
