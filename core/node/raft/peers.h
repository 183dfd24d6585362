#ifndef CORE_NODE_RAFT_PEERS_H_
#define CORE_NODE_RAFT_PEERS_H_

#include <cstdint>
#include <map>

#include "core/node/node.h"
#include "core/node/raft/clock_agreement.h"
#include "core/node/snapshot_wire.h"

namespace jfs::node {

// What masters tell each other besides Raft: versions, wall clocks and mirror settings.
// Raft's messages leave through this class because some of that is sent along with them.
class Peers {
 public:
  // A master of an older version blocks FinalizeUpgrade until it has been silent for this long,
  // which covers a restart. If it is gone for good, the cluster must be able to heal without it.
  static constexpr Duration kOldMasterTimeout = 60 * kSecond;

  // `config` must outlive this object.
  explicit Peers(const Config& config)
      : config_(config),
        clocks_(config.raft.self),
        alone_(!config.raft.joins && config.raft.initial_members.size() == 1) {}

  // Call it when the cluster is formed, and whenever its configuration has changed.
  void SetMembers(const raft::Membership& membership);
  // Returns whether no other master can lead.
  bool alone() const { return alone_; }

  // Takes the newest cluster version that a peer supports.
  void OnVersion(Micros now, NodeId from, uint64_t version);
  // Returns a master that does not support the cluster version `needed`, or NodeId{}.
  NodeId FindTooOld(Micros now, uint64_t needed) const;

  // Takes this machine's wall clock at the beginning of a step.
  void SetOwnClock(Micros now, WallMillis wall);
  // Takes the clock of a peer. With `warn`, reports clock skew.
  void OnClock(Micros now, NodeId from, WallMillis wall, bool warn, Output* out);
  // Returns whether this master is alone, or has heard the clock of another one.
  bool time_confirmed() const;
  // Returns the timestamp for changes; zero until the time is confirmed.
  WallMillis wall() const { return wall_; }

  // `applied` is this master's applied index.
  void SendRaft(Micros now, const raft::Message& message, raft::LogIndex applied, Output* out);
  // Sends a payload, unless nothing has been heard from the peer.
  void SendIfKnown(NodeId to, Lane lane, const PeerBody& body, Output* out) const;

  // A follower sends its mirror setting to a new leader at once, and then every second.
  Micros MirrorSettingDue(Micros now, NodeId leader) const;
  void SendMirrorSetting(Micros now, NodeId leader, Output* out);

 private:
  struct Version {
    uint64_t known = 0;
    Micros heard_at;
  };

  void MaybeSendClock(Micros now, const raft::Message& before, Output* out);

  const Config& config_;
  std::map<NodeId, Version> versions_;
  ClockAgreement clocks_;
  bool alone_;
  raft::Membership members_;
  WallMillis own_wall_;
  WallMillis wall_;
  std::map<NodeId, Micros> clock_sent_at_;
  NodeId setting_sent_to_;
  Micros setting_sent_at_;
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_PEERS_H_
