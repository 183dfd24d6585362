#ifndef SIM_RAFT_TIER_GROUP_H_
#define SIM_RAFT_TIER_GROUP_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/raft/io.h"
#include "sim/explain/timeline.h"
#include "sim/raft_tier/action.h"
#include "sim/raft_tier/oracle.h"
#include "sim/raft_tier/peer.h"
#include "sim/raft_tier/setup.h"

namespace jfs::sim::raft_tier {

// A message under way.
struct Flight {
  NodeId from, to;
  MessageKind kind;
  std::shared_ptr<const raft::Input> received;
  uint64_t action = 0;  // that has sent it
  uint64_t sent = 0;    // see Timeline::Row

  const raft::Message& message() const { return std::get<raft::Received>(*received).message; }
};

// The masters of one cluster, their disks, and the messages between them. Nothing happens in it but
// what Do is told. A copy is cheap, and goes on by itself.
//
// There is one true time, which jumps. A master that gets no tick meanwhile is like one that
// pauses. So clocks keep their promise, and leases can be checked in every run.
class Group {
 public:
  // Starts all masters. `timeline` can be null.
  Group(const Setup& setup, const Subject& subject, Timeline* timeline);

  // Returns false, and changes nothing, if the action is not possible now. Throws a Violation or
  // CheckFailed; the group is useless after that.
  bool Do(const Action& action);

  const Setup& setup() const { return setup_; }
  const Peers& peers() const { return peers_; }
  const Peer& peer(NodeId node) const { return *peers_[node.value - 1]; }
  const Oracle& oracle() const { return oracle_; }
  // Oldest first.
  const std::vector<Flight>& flights() const { return flights_; }
  // Returns the action that does `verb` to flights()[index].
  Action NameFlight(Verb verb, size_t index) const;
  Micros now() const { return now_; }
  // Returns the true time of the next deadline of a master that runs.
  Micros DeadlineOf(const Peer& peer) const;

 private:
  // ---- group.cc: the driver of Raft ----

  Peer& Change(NodeId node);
  uint64_t ClockRateOf(const Peer& peer) const;
  Micros ClockOf(const Peer& peer) const;
  void Start(Peer& peer);
  void Step(Peer& peer, const raft::Input& input);
  void ShowStep(const Peer& peer, bool led, const raft::Output& output);
  void CarryOut(Peer& peer, raft::Output output);
  void Send(const Peer& from, raft::Message message);
  void Store(Peer& peer, const Write& write);
  void EndWrite(Peer& peer);
  // `describe` returns the text. It is called only if there is a timeline.
  template <typename Describe>
  void Show(const Peer& peer, Timeline::Kind kind, Describe describe) {
    if (timeline_ != nullptr) timeline_->Add({now_, kind, LaneOf(peer.id), describe()});
  }
  static std::string LaneOf(NodeId node) { return "n" + std::to_string(node.value); }

  // ---- Actions: each returns false if the action is not possible ----

  bool Dispatch(Peer& peer, const Action& action);
  bool Give(Peer& peer, const raft::Input& input, Timeline::Kind kind = Timeline::Kind::kNote);
  bool TakeFlight(Peer& peer, const Action& action);
  bool Tick(Peer& peer);
  bool Apply(Peer& peer);
  bool Flush(Peer& peer);
  bool ReadLog(Peer& peer, NodeId follower);
  bool Install(Peer& peer, NodeId follower);
  bool EndSnapshot(Peer& peer, NodeId follower);
  bool AskForState(const Peer& peer);
  bool AskForChange(Peer& peer, uint64_t number);
  bool MayDestroy(const Peer& victim) const;
  bool Crash(Peer& peer, uint64_t surviving_writes);
  bool Destroy(Peer& peer, const Action& action);

  Setup setup_;
  Subject subject_;
  Timeline* timeline_;
  Micros now_;
  uint64_t actions_ = 0;
  Peers peers_;
  std::vector<Flight> flights_;
  Oracle oracle_;
};

}  // namespace jfs::sim::raft_tier

#endif  // SIM_RAFT_TIER_GROUP_H_
