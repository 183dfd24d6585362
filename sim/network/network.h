#ifndef SIM_NETWORK_NETWORK_H_
#define SIM_NETWORK_NETWORK_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/identity.h"
#include "core/base/lookup_map.h"
#include "core/base/time.h"
#include "core/node/io.h"
#include "core/node/peer_wire.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

struct NetworkOptions {
  Duration delay_low = 50;
  Duration delay_high = 500;
  Duration connect_delay = 300;
  // Fault rates per message or frame.
  Ratio drop{1, 100};
  Ratio reset{1, 500};
  Ratio duplicate{1, 50};
  Ratio reorder{1, 50};
  Ratio corrupt{1, 500};
  // The longest delay of a duplicated or reordered message.
  Duration late = 3 * kSecond;
  uint64_t generation = 0;  // of the cluster
};

// What the network needs from the nodes that it connects.
class NetworkHost {
 public:
  virtual ~NetworkHost() = default;
  // Returns true if a process listens on this node.
  virtual bool Listening(NodeId node) const = 0;
  virtual node::PeerHello Hello(NodeId from, NodeId to, node::Lane lane) const = 0;
  virtual void Deliver(NodeId to, node::PeerPayload payload) = 0;
};

// The network between the masters. Each direction of each pair has one connection per lane, opened
// by the sender. A connection begins with a hello from the sender and carries the frames of
// production. Bytes of one connection arrive in order, or the connection breaks. Between
// connections there is no order: messages can arrive late or twice.
class Network {
 public:
  Network(World* world, Probes* probes, NetworkOptions options, NetworkHost* host);

  // Sends `payload`, or loses it. A closed connection is opened first. Only a few messages wait for
  // that; the others are lost.
  void Send(NodeId from, NodeId to, node::Lane lane, SharedBytes payload);
  // Breaks all connections of `node`, because its process is gone. What it had sent may still
  // arrive.
  void CloseAll(NodeId node);
  // Loses everything on the way. Call it when all masters have been stopped for a while.
  void LoseAll();

  // ---- Faults ----

  // Lets nothing pass from `from` to `to` until then.
  void Block(NodeId from, NodeId to, Micros until);
  // Delays everything from `from` to `to` until then.
  void Clog(NodeId from, NodeId to, Micros until);
  // The receiver forgets its open connections from `from`. The sender notices it at `until`.
  void HalfOpen(NodeId from, NodeId to, Micros until);
  // Cuts `node` off for ever.
  void Isolate(NodeId node);
  // Repairs the network, except for nodes that are cut off for ever.
  void Heal();
  bool Blocked(NodeId from, NodeId to) const;

 private:
  using Key = std::tuple<NodeId, NodeId, node::Lane>;
  // What the hello says, once the receiver has accepted it.
  using FeatureLevel = std::optional<uint64_t>;
  struct Connection {
    enum class State : uint8_t { kClosed, kConnecting, kOpen };
    State state = State::kClosed;
    uint64_t epoch = 0;  // counts the connections; bytes of an earlier one are lost
    Micros last_arrival;
    Micros retry_at;  // no new attempt before
    Micros half_open_until;
    FeatureLevel feature_level;
    node::FrameDecoder decoder;  // of the receiver
    std::deque<SharedBytes> waiting;
  };

  // The receiver's end of a connection whose sender has crashed. Bytes on the way still arrive.
  struct Orphan {
    FeatureLevel feature_level;
    bool receiver_gone = false;
    node::FrameDecoder decoder;
  };

  Duration Delay(DecisionKey decision) const;
  void Connect(const Key& key);
  void Transmit(const Key& key, const SharedBytes& payload, DecisionKey decision);
  void Arrive(const Key& key, uint64_t epoch, const std::string& bytes);
  // Delivers `payload` late, over a connection of its own.
  void ArriveAlone(const Key& key, const SharedBytes& payload, Duration delay);
  // Passes complete frames to the receiver. Returns false if the connection must be closed.
  bool Consume(const Key& key, node::FrameDecoder& decoder, FeatureLevel& feature_level);
  void Break(const Key& key);
  void Orphaned(const Key& key);
  void ArriveFromTheDead(const Key& key, uint64_t epoch, const std::string& bytes);

  World* world_;
  Probes* probes_;
  uint64_t era_ = 0;  // counts the calls of LoseAll
  NetworkOptions options_;
  NetworkHost* host_;
  std::map<Key, Connection> connections_;
  std::map<std::pair<Key, uint64_t>, Orphan> orphans_;  // by connection and epoch
  std::map<std::pair<NodeId, NodeId>, Micros> blocked_;
  std::map<std::pair<NodeId, NodeId>, Micros> clogged_;
  std::vector<NodeId> isolated_;
  // How often the same bytes were sent between the same two nodes. Distinguishes the decisions
  // about equal messages.
  LookupMap<uint64_t, uint32_t> repetitions_;
};

}  // namespace jfs::sim

#endif  // SIM_NETWORK_NETWORK_H_
