#include "core/node/raft/peers.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace jfs::node {
namespace {

// Entries have a lane of their own, so that they cannot delay heartbeats and votes.
Lane LaneOf(const raft::Message& message) {
  const bool bulk = std::holds_alternative<raft::AppendRequest>(message.body) ||
                    std::holds_alternative<raft::AppendReply>(message.body);
  return bulk ? Lane::kAppend : Lane::kControl;
}

}  // namespace

void Peers::SetMembers(const raft::Membership& membership) {
  members_ = membership;
  alone_ = membership.voters() == std::vector{config_.raft.self};
  std::erase_if(versions_, [&](const auto& peer) {
    if (!membership.WasRemoved(peer.first)) return false;
    clocks_.Forget(peer.first);
    return true;
  });
}

void Peers::OnVersion(Micros now, NodeId from, uint64_t version) {
  if (!members_.WasRemoved(from)) versions_[from] = {version, now};
}

NodeId Peers::FindTooOld(Micros now, uint64_t needed) const {
  for (const auto& [peer, version] : versions_) {
    if (version.known < needed && now < version.heard_at + kOldMasterTimeout) return peer;
  }
  return {};
}

void Peers::SetOwnClock(Micros now, WallMillis wall) {
  own_wall_ = wall_ = wall;
  if (config_.bugs.Has(PlantedBug::kN30OwnClockDecides)) return;
  // The clock readings that came with the votes may be lost. Until others arrive, changes get no
  // timestamp of their own, but the newest one in the tree.
  wall_ = time_confirmed() ? clocks_.Agree(own_wall_, now) : WallMillis();
}

void Peers::OnClock(Micros now, NodeId from, WallMillis wall, bool warn, Output* out) {
  clocks_.Hear(from, wall, now);
  SetOwnClock(now, own_wall_);
  if (!warn) return;
  if (std::string text = clocks_.Complain(own_wall_, now); !text.empty()) {
    out->events.push_back({Event::Severity::kWarning, std::move(text)});
  }
}

bool Peers::time_confirmed() const { return alone_ || !clocks_.alone(); }

void Peers::SendRaft(Micros now, const raft::Message& message, raft::LogIndex applied,
                     Output* out) {
  MaybeSendClock(now, message, out);
  // A follower that gets no entries, because it waits for a snapshot, must learn that it is behind.
  const auto* heartbeat = std::get_if<raft::Heartbeat>(&message.body);
  if (heartbeat != nullptr && heartbeat->commit < applied) {
    SendIfKnown(message.to, Lane::kControl, CommitReached{applied}, out);
  }
  SendToPeer(message.to, message, out, LaneOf(message));
}

// A candidate must know the clocks of its voters before it leads, so a reading precedes each vote.
// It precedes other messages only once in a while.
void Peers::MaybeSendClock(Micros now, const raft::Message& before, Output* out) {
  if (LaneOf(before) != Lane::kControl) return;
  Micros& sent_at = clock_sent_at_[before.to];
  const bool vote = std::holds_alternative<raft::VoteReply>(before.body);
  if (!vote && sent_at != Micros{} && now < sent_at + ClockAgreement::kInterval) return;
  sent_at = now;
  SendToPeer(before.to, ClockReading{own_wall_}, out, Lane::kControl);
}

void Peers::SendIfKnown(NodeId to, Lane lane, const PeerBody& body, Output* out) const {
  if (versions_.contains(to)) SendToPeer(to, body, out, lane);
}

Micros Peers::MirrorSettingDue(Micros now, NodeId leader) const {
  if (leader == NodeId{} || leader == config_.raft.self) return kNever;
  return leader == setting_sent_to_ ? setting_sent_at_ + kSecond : now;
}

void Peers::SendMirrorSetting(Micros now, NodeId leader, Output* out) {
  setting_sent_to_ = leader;
  setting_sent_at_ = now;
  SendToPeer(leader, config_.mirror.setting(), out, Lane::kControl);
}

}  // namespace jfs::node
