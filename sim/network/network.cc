#include "sim/network/network.h"

#include <algorithm>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"

#include "core/base/hash.h"

namespace jfs::sim {
namespace {

// Messages that can wait for a connection to open. More are lost, as if a full socket buffer made
// the sender drop them.
constexpr size_t kWaitingMessages = 32;
constexpr Duration kRetryDelay = 50 * kMillisecond;

// The digits are the sender, the receiver and the lane.
uint64_t TargetOf(const std::tuple<NodeId, NodeId, node::Lane>& connection) {
  const auto& [from, to, lane] = connection;
  return 100 * from.value + 10 * to.value + static_cast<uint64_t>(lane);
}

}  // namespace

Network::Network(World* world, Probes* probes, NetworkOptions options, NetworkHost* host)
    : world_(world), probes_(probes), options_(options), host_(host) {}

bool Network::Blocked(NodeId from, NodeId to) const {
  const auto cut = [this](NodeId node) {
    return std::find(isolated_.begin(), isolated_.end(), node) != isolated_.end();
  };
  if (cut(from) || cut(to)) return true;
  const auto at = blocked_.find({from, to});
  return at != blocked_.end() && world_->now() < at->second;
}

void Network::Block(NodeId from, NodeId to, Micros until) { blocked_[{from, to}] = until; }

void Network::Clog(NodeId from, NodeId to, Micros until) { clogged_[{from, to}] = until; }

void Network::HalfOpen(NodeId from, NodeId to, Micros until) {
  for (int lane = 0; lane < node::kLanes; ++lane) {
    const auto at = connections_.find(Key(from, to, static_cast<node::Lane>(lane)));
    if (at == connections_.end() || at->second.state != Connection::State::kOpen) continue;
    at->second.half_open_until = until;
    probes_->Hit(Probe::kHalfOpen);
  }
}

void Network::Isolate(NodeId node) { isolated_.push_back(node); }

void Network::Heal() {
  blocked_.clear();
  clogged_.clear();
  for (auto& [key, connection] : connections_) connection.half_open_until = Micros();
}

Duration Network::Delay(DecisionKey decision) const {
  return world_->Between(Stream::kNetworkDelay, decision, options_.delay_low, options_.delay_high);
}

void Network::CloseAll(NodeId node) {
  for (auto& [key, connection] : connections_) {
    if (std::get<0>(key) == node) Orphaned(key);
    if (std::get<0>(key) == node || std::get<1>(key) == node) Break(key);
  }
  for (auto& [key, orphan] : orphans_) {
    if (std::get<1>(key.first) == node) orphan.receiver_gone = true;
  }
}

void Network::LoseAll() {
  ++era_;
  orphans_.clear();
}

void Network::Orphaned(const Key& key) {
  Connection& connection = connections_[key];
  if (connection.state != Connection::State::kOpen) return;
  if (connection.half_open_until != Micros() || connection.last_arrival <= world_->now()) return;
  const auto [from, to, lane] = key;
  // A machine that loses its power may not have sent everything.
  const DecisionKey decision =
      DecisionKey::Of(from.value, to.value, static_cast<uint64_t>(lane), connection.epoch, 7);
  if (!world_->Chance(Stream::kNetworkDelay, decision, Ratio{2, 3})) return;
  const std::pair<Key, uint64_t> number(key, connection.epoch);
  Orphan& orphan = orphans_[number];
  orphan.feature_level = connection.feature_level;
  orphan.decoder = std::move(connection.decoder);
  world_->At(connection.last_arrival + 1, [this, number] { orphans_.erase(number); });
}

void Network::ArriveFromTheDead(const Key& key, uint64_t epoch, const std::string& bytes) {
  const auto at = orphans_.find(std::pair<Key, uint64_t>(key, epoch));
  if (at == orphans_.end() || at->second.receiver_gone) return;
  Orphan& orphan = at->second;
  if (Blocked(std::get<0>(key), std::get<1>(key))) return;
  world_->Note(Hash64(bytes));
  probes_->Hit(Probe::kFromTheDead);
  orphan.decoder.Feed(bytes);
  if (!Consume(key, orphan.decoder, orphan.feature_level)) orphan.receiver_gone = true;
}

void Network::Break(const Key& key) {
  Connection& connection = connections_[key];
  if (connection.state == Connection::State::kClosed) return;
  // Count only open connections. A refused connection, for example to a master that does not listen
  // yet, was not reset.
  if (connection.state == Connection::State::kOpen) probes_->Hit(Probe::kConnectionsReset);
  connection.state = Connection::State::kClosed;
  ++connection.epoch;
  connection.waiting.clear();
  connection.feature_level.reset();
  connection.decoder = node::FrameDecoder();
  connection.half_open_until = Micros();
  connection.retry_at = world_->now() + kRetryDelay;
}

void Network::Send(NodeId from, NodeId to, node::Lane lane, SharedBytes payload) {
  const Key key(from, to, lane);
  const uint64_t content = Hash64(payload.view());
  DecisionKey decision =
      DecisionKey::Of(from.value, to.value, static_cast<uint64_t>(lane), content);
  decision.Add(repetitions_.emplace(decision.hash(), 0).first->second++);
  world_->Note(decision.hash());
  const uint64_t target = TargetOf(key);

  if (world_->Fault(FaultKind::kNetDrop, decision, options_.drop, target)) {
    if (world_->tracing()) {
      world_->Trace(MasterName(options_.generation, from),
                    absl::StrCat("net: message to n", to.value, " lost"));
    }
    return;
  }
  if (world_->Fault(FaultKind::kNetDuplicate, decision, options_.duplicate, target)) {
    const Duration delay = world_->Between(Stream::kNetworkDelay, DecisionKey(decision).Add(1),
                                           options_.delay_low, options_.late);
    probes_->Hit(Probe::kDuplicates);
    ArriveAlone(key, payload, delay);
  }
  if (world_->Fault(FaultKind::kNetReorder, decision, options_.reorder, target)) {
    const Duration delay = world_->Between(Stream::kNetworkDelay, DecisionKey(decision).Add(2),
                                           options_.delay_low, options_.late);
    probes_->Hit(Probe::kReordered);
    ArriveAlone(key, payload, delay);
    return;
  }

  Connection& connection = connections_[key];
  switch (connection.state) {
    case Connection::State::kClosed:
      if (world_->now() < connection.retry_at) return;
      Connect(key);
      connection.waiting.push_back(std::move(payload));
      return;
    case Connection::State::kConnecting:
      if (connection.waiting.size() < kWaitingMessages) {
        connection.waiting.push_back(std::move(payload));
      }
      return;
    case Connection::State::kOpen:
      Transmit(key, payload, decision);
      return;
  }
}

void Network::Connect(const Key& key) {
  Connection& connection = connections_[key];
  const auto [from, to, lane] = key;
  connection.state = Connection::State::kConnecting;
  ++connection.epoch;
  const uint64_t epoch = connection.epoch;
  const DecisionKey decision =
      DecisionKey::Of(from.value, to.value, static_cast<uint64_t>(lane), epoch);
  const Duration delay = options_.connect_delay + 2 * Delay(decision);
  world_->After(delay, [this, key, epoch] {
    Connection& c = connections_[key];
    if (c.epoch != epoch || c.state != Connection::State::kConnecting) return;
    const NodeId from = std::get<0>(key);
    const NodeId to = std::get<1>(key);
    const node::Lane lane = std::get<2>(key);
    // The handshake needs both directions.
    if (Blocked(from, to) || Blocked(to, from) || !host_->Listening(to) ||
        !host_->Listening(from)) {
      Break(key);
      return;
    }
    c.state = Connection::State::kOpen;
    c.last_arrival = world_->now();
    Transmit(key, SharedBytes(node::EncodeHello(host_->Hello(from, to, lane))),
             DecisionKey::Of(from.value, to.value, static_cast<uint64_t>(lane), epoch, 1));
    std::deque<SharedBytes> waiting = std::move(c.waiting);
    c.waiting.clear();
    uint64_t number = 2;
    for (const SharedBytes& payload : waiting) {
      if (connections_[key].epoch != epoch) return;
      Transmit(key, payload,
               DecisionKey::Of(from.value, to.value, static_cast<uint64_t>(lane), epoch, number));
      ++number;
    }
  });
}

void Network::Transmit(const Key& key, const SharedBytes& payload, DecisionKey decision) {
  Connection& connection = connections_[key];
  const NodeId from = std::get<0>(key);
  const NodeId to = std::get<1>(key);
  if (world_->Fault(FaultKind::kNetReset, decision, options_.reset, TargetOf(key))) {
    Break(key);
    return;
  }
  std::string bytes = node::EncodeFrame(payload.view());
  if (world_->Fault(FaultKind::kNetCorrupt, decision, options_.corrupt, TargetOf(key))) {
    const uint64_t bit = world_->Between(Stream::kNetworkDelay, DecisionKey(decision).Add(3), 0,
                                         bytes.size() * 8 - 1);
    char& byte = bytes[bit / 8];
    byte = static_cast<char>(static_cast<unsigned char>(byte) ^ (1u << (bit % 8)));
  }
  Micros arrival = world_->now() + Delay(decision);
  const auto clogged = clogged_.find({from, to});
  if (clogged != clogged_.end()) arrival = std::max(arrival, clogged->second);
  arrival = std::max(arrival, connection.last_arrival);
  connection.last_arrival = arrival;
  const uint64_t epoch = connection.epoch;
  world_->At(arrival, [this, key, epoch, bytes = std::move(bytes)] { Arrive(key, epoch, bytes); });
}

void Network::Arrive(const Key& key, uint64_t epoch, const std::string& bytes) {
  Connection& connection = connections_[key];
  if (connection.epoch != epoch || connection.state != Connection::State::kOpen) {
    ArriveFromTheDead(key, epoch, bytes);
    return;
  }
  // the receiver does not know this connection
  if (world_->now() < connection.half_open_until) return;
  if (connection.half_open_until != Micros()) {
    // Now the sender has noticed.
    Break(key);
    return;
  }
  if (Blocked(std::get<0>(key), std::get<1>(key)) || !host_->Listening(std::get<1>(key))) {
    Break(key);
    return;
  }
  world_->Note(Hash64(bytes));
  connection.decoder.Feed(bytes);
  if (!Consume(key, connection.decoder, connection.feature_level)) {
    probes_->Hit(Probe::kFramesCorrupt);
    Break(key);
  }
}

bool Network::Consume(const Key& key, node::FrameDecoder& decoder, FeatureLevel& feature_level) {
  const auto [from, to, lane] = key;
  const Connection& connection = connections_[key];
  const uint64_t epoch = connection.epoch;
  while (true) {
    std::string payload;
    const absl::StatusOr<bool> complete = decoder.Next(&payload);
    if (!complete.ok()) {
      if (world_->tracing()) {
        world_->Trace(MasterName(options_.generation, to),
                      absl::StrCat("net: connection from n", from.value,
                                   " closed: ", complete.status().message()));
      }
      return false;
    }
    if (!*complete) return true;
    if (!feature_level) {
      const absl::StatusOr<node::PeerHello> hello = node::DecodeHello(payload);
      absl::Status accepted = hello.status();
      if (accepted.ok()) accepted = node::CheckHello(host_->Hello(to, from, lane), *hello);
      if (!accepted.ok()) {
        if (world_->tracing()) {
          world_->Trace(
              MasterName(options_.generation, to),
              absl::StrCat("net: hello of n", from.value, " refused: ", accepted.message()));
        }
        return false;
      }
      feature_level = hello->feature_level;
      continue;
    }
    host_->Deliver(to, {from, SharedBytes(std::move(payload)), *feature_level});
    // The delivery may have ended the process, and this connection with it.
    if (connection.epoch != epoch) return true;
  }
}

void Network::ArriveAlone(const Key& key, const SharedBytes& payload, Duration delay) {
  const auto [from, to, lane] = key;
  std::string bytes = node::EncodeFrame(node::EncodeHello(host_->Hello(from, to, lane)));
  bytes += node::EncodeFrame(payload.view());
  world_->After(delay, [this, key, bytes = std::move(bytes), era = era_] {
    if (era != era_) return;
    if (Blocked(std::get<0>(key), std::get<1>(key)) || !host_->Listening(std::get<1>(key))) return;
    world_->Note(Hash64(bytes));
    node::FrameDecoder decoder;
    decoder.Feed(bytes);
    FeatureLevel feature_level;
    (void)Consume(key, decoder, feature_level);
  });
}

}  // namespace jfs::sim
