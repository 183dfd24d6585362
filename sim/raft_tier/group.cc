#include "sim/raft_tier/group.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/raft/codec.h"
#include "core/raft/formation.h"
#include "core/raft/text.h"
#include "sim/oracle/violation.h"
#include "sim/raft_tier/leader_rules.h"

namespace jfs::sim::raft_tier {
namespace {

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

}  // namespace

Group::Group(const Setup& setup, const Subject& subject, Timeline* timeline)
    : setup_(setup), subject_(subject), timeline_(timeline) {
  std::vector<raft::Member> members;
  for (uint64_t i = 1; i <= setup.masters; ++i) members.push_back({NodeId(i), Incarnation(i)});
  raft::HardState hard_state;
  if (!setup.unformed) hard_state.membership = raft::MakeRecord(members);
  for (const auto& [node, incarnation] : members) {
    peers_.push_back(std::make_shared<Peer>(Peer{node, {incarnation, hard_state}}));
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
  memory.role = memory.raft.role_summary();
  if (timeline_ != nullptr) ShowStep(peer, led, output);
  oracle_.SeeStep(peers_, peer, output);
  if (peer.leads()) {
    if (!led) memory.heard_at.fill(now);
    CheckSilentFollowers(setup_, peer, now, input, output);
    for (const auto& one : peers_) oracle_.CheckLease(*one, ClockOf(*one));
  }
  CarryOut(peer, std::move(output));
  while (setup_.instant_disks && !memory.writes.empty()) EndWrite(peer);
}

void Group::ShowStep(const Peer& peer, bool led, const raft::Output& output) {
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
    memory.snapshots.push_back({order.to, memory.state});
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

}  // namespace jfs::sim::raft_tier
