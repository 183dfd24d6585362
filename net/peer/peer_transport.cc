#include "net/peer/peer_transport.h"

#include <errno.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/peer/connect_from.h"
#include "net/peer/peer_channel.h"
#include "spdlog/spdlog.h"

namespace jfs::net {
namespace {

constexpr int kPeerBacklog = 64;

std::string_view LaneName(node::Lane lane) {
  switch (lane) {
    case node::Lane::kControl:
      return "control";
    case node::Lane::kAppend:
      return "append";
    case node::Lane::kSnapshot:
      return "snapshot";
  }
  return "?";
}

}  // namespace

// The connection that we dial for one lane of one peer. It survives reconnections.
class PeerTransport::Outgoing : public Connection::Owner {
 public:
  Outgoing(PeerTransport* transport, const Peer& peer, node::Lane lane)
      : transport_(transport),
        peer_(peer),
        lane_(lane),
        with_tls_(transport->options_.tls != TlsMode::kOff) {}
  ~Outgoing() override {
    *alive_ = false;
    transport_->loop_->Cancel(timer_);
    if (connection_ != nullptr) connection_->Close();
  }

  void Dial() {
    transport_->loop_->Cancel(timer_);
    ++attempt_;
    idle_ = false;
    // One timer for the look-up of the name, the connection and the peer's hello.
    timer_ = transport_->loop_->After(
        transport_->options_.connect_timeout + transport_->options_.hello_timeout,
        [this] { Retry(absl::DeadlineExceededError("no connection and hello in time")); });
    transport_->resolver_->Lookup(peer_.address,
                                  [this, alive = alive_, attempt = attempt_](auto endpoints) {
                                    if (!*alive || attempt != attempt_) return;
                                    if (!endpoints.ok()) return Retry(endpoints.status());
                                    Connect((*endpoints)[endpoint_ % endpoints->size()]);
                                  });
  }

  bool Send(SharedBytes payload) {
    LaneStats& stats = Stats();
    // Some payloads may wait for the peer's hello. Without a connection, none may wait.
    const size_t budget = transport_->options_.lane_budget[static_cast<int>(lane_)];
    // One payload may always wait, or a large one could never be sent.
    if (connection_ == nullptr || (Waiting() > 0 && Waiting() + payload.size() > budget)) {
      ++stats.payloads_dropped;
      return false;
    }
    if (!ready_) {
      waiting_bytes_ += payload.size();
      waiting_.push_back(std::move(payload));
      return true;
    }
    return SendFrame(payload);
  }

  void OnConnected(Connection& connection) override {
    if (!with_tls_) return SendHello();
    channel_.BeginTls(connection, transport_->ReloadKeys(), TlsSession::Side::kDials);
  }

  void OnBytes(Connection& connection, std::string_view bytes) override {
    const bool was_shaking_hands = channel_.shaking_hands();
    if (absl::Status fed = channel_.Feed(connection, bytes); !fed.ok()) return RetryAfterTls(fed);
    if (was_shaking_hands && !channel_.shaking_hands()) {
      if (absl::Status fit = channel_.CheckHost(peer_.address.host); !fit.ok()) {
        return RetryAfterTls(fit);
      }
      SendHello();
    }
    while (connection_ != nullptr) {
      std::string payload;
      const absl::StatusOr<bool> got = channel_.Next(&payload);
      if (!got.ok()) return Retry(got.status());
      if (!*got) return;
      if (ready_) {
        return Retry(absl::InvalidArgumentError("payload on a connection that we dialled"));
      }
      const absl::StatusOr<node::PeerHello> theirs = node::DecodeHello(payload);
      if (!theirs.ok()) return Retry(theirs.status());
      if (absl::Status fit = node::CheckHello(transport_->HelloTo(peer_.id, lane_), *theirs);
          !fit.ok()) {
        return Retry(fit);
      }
      if (theirs->from != peer_.id) {
        return Retry(absl::FailedPreconditionError(Concat(
            "master ", theirs->from.value, " answers at the address of master ", peer_.id.value)));
      }
      transport_->watch_.NoteHello(*theirs, connection.peer(), EventLoop::Now());
      Ready();
    }
  }

  void OnClosed(Connection& connection, const absl::Status& why) override {
    if (ready_ || connection.connecting()) {
      return Retry(why.ok() ? absl::UnavailableError("closed by the peer") : why);
    }
    if (channel_.shaking_hands()) {
      return RetryAfterTls(absl::UnauthenticatedError(
          "it does not answer TLS: it has namespace.peer.tls=off, or its log says why"));
    }
    Retry(absl::AbortedError("connection closed during the handshake; the peer may be starting"));
  }

  bool idle() const { return idle_; }
  size_t Waiting() const {
    return waiting_bytes_ + (connection_ == nullptr ? 0 : connection_->output_bytes());
  }
  bool ready() const { return ready_; }
  bool encrypted() const { return channel_.encrypted(); }

 private:
  LaneStats& Stats() { return transport_->stats_[peer_.id][static_cast<int>(lane_)]; }

  void Connect(const Endpoint& endpoint) {
    absl::StatusOr<os::UniqueFd> fd = transport_->BeginConnection(endpoint);
    if (!fd.ok()) return Retry(fd.status());
    ConfigureStream(fd->get(), transport_->options_.keepalive_idle_seconds,
                    transport_->options_.user_timeout_millis);
    connection_ = std::make_shared<Connection>(transport_->loop_, std::move(*fd), true,
                                               peer_.address.ToString(), this);
    if (absl::Status started = connection_->Start(); !started.ok()) return Retry(started);
  }

  void Ready() {
    ready_ = true;
    backoff_ = 0;
    transport_->loop_->Cancel(timer_);
    LaneStats& stats = Stats();
    stats.connected = true;
    ++stats.connects;
    if (lane_ == node::Lane::kControl) {
      const std::string text = Concat("connected to master ", peer_.id.value, " at ",
                                      peer_.address.ToString(), encrypted() ? " with TLS" : "");
      transport_->Info(text, text);
    }
    waiting_bytes_ = 0;
    for (const SharedBytes& payload : std::exchange(waiting_, {})) {
      if (!SendFrame(payload)) return;
    }
    WatchForStall();
  }

  void SendHello() {
    const std::string hello = node::EncodeHello(transport_->HelloTo(peer_.id, lane_));
    if (absl::Status sent = channel_.SendFrame(*connection_, hello); !sent.ok()) Retry(sent);
  }

  // Returns false if the connection was lost.
  bool SendFrame(const SharedBytes& payload) {
    LaneStats& stats = Stats();
    ++stats.payloads_sent;
    stats.bytes_sent += payload.size();
    const absl::Status sent = channel_.SendFrame(*connection_, payload.view());
    if (!sent.ok()) Retry(sent);
    return sent.ok();
  }

  // Finds a peer whose kernel acknowledges data while its process takes none. A peer whose kernel
  // does not answer either is found by our kernel.
  void WatchForStall() {
    timer_ = transport_->loop_->After(transport_->options_.stall_timeout / 2, [this] {
      if (connection_->output_bytes() > 0 &&
          EventLoop::Now() - connection_->last_sent() > transport_->options_.stall_timeout) {
        return Retry(absl::UnavailableError("the peer takes no data"));
      }
      WatchForStall();
    });
  }

  // The peer has refused TLS, or we have refused its proof. If plain connections are allowed, the
  // next attempt is one.
  void RetryAfterTls(const absl::Status& why) {
    const bool plain_next = !ready_ && transport_->options_.tls == TlsMode::kAccept;
    if (!plain_next) return Retry(why);
    Retry(absl::Status(why.code(), Concat(MessageOf(why), "; trying without TLS")));
    with_tls_ = false;
    --endpoint_;  // the same address again
    // At once: this peer is there, and a long pause could cost it the leader's heartbeats.
    Dial();
  }

  // Drops the connection, if there is one, and dials again after a pause.
  void Retry(const absl::Status& why) {
    ++attempt_;
    if (!ready_) ++endpoint_;
    ready_ = false;
    channel_ = PeerChannel();
    with_tls_ = transport_->options_.tls != TlsMode::kOff;
    Stats().connected = false;
    Stats().payloads_dropped += waiting_.size();
    ++Stats().failures;
    Stats().failure = MessageOf(why);
    waiting_.clear();
    waiting_bytes_ = 0;
    const bool refused = connection_ != nullptr && connection_->connect_error() == ECONNREFUSED;
    if (connection_ != nullptr) {
      connection_->Close();
      transport_->loop_->Dispose(std::exchange(connection_, nullptr));
    }
    transport_->loop_->Cancel(timer_);
    if (lane_ == node::Lane::kControl && refused && !transport_->Hears(peer_.id)) {
      transport_->receiver_->OnGone(peer_.id);
    }
    idle_ = transport_->FindPeer(peer_.id)->removed;
    if (idle_) return;
    transport_->Warn(
        Concat("out ", peer_.id.value, " ", LaneName(lane_), " ", static_cast<int>(why.code())),
        Concat("no ", LaneName(lane_), " connection to master ", peer_.id.value, " at ",
               peer_.address.ToString(), ": ", ToStd(why.message())));
    const Options& options = transport_->options_;
    backoff_ = std::clamp<Duration>(backoff_ * 2, options.min_backoff, options.max_backoff);
    timer_ = transport_->loop_->After(backoff_ / 2 + transport_->random_.Below(backoff_ / 2 + 1),
                                      [this] { Dial(); });
  }

  PeerTransport* const transport_;
  const Peer peer_;
  const node::Lane lane_;
  bool with_tls_;  // the present or the next attempt
  std::shared_ptr<Connection> connection_;
  PeerChannel channel_;
  bool idle_ = true;    // there is no connection, and no attempt is planned
  bool ready_ = false;  // both sides have sent their hello
  std::vector<SharedBytes> waiting_;
  size_t waiting_bytes_ = 0;
  uint64_t attempt_ = 0;
  uint64_t endpoint_ = 0;  // if the name has several addresses, a failed attempt moves to the next
  Duration backoff_ = 0;
  EventLoop::TimerId timer_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

// A connection that a peer dialled.
class PeerTransport::Incoming : public Connection::Owner {
 public:
  Incoming(PeerTransport* transport, uint64_t id, os::UniqueFd fd, const Endpoint& peer,
           bool trusted)
      : transport_(transport),
        loop_(transport->loop_),
        id_(id),
        trusted_(trusted),
        connection_(transport->loop_, std::move(fd), false, peer.ToString(), this) {
    timer_ = transport_->loop_->After(transport_->options_.hello_timeout, [this] {
      // A port scanner connects and says nothing. That is not worth a log line.
      if (received_any_) return Refuse(absl::DeadlineExceededError("no hello in time"));
      transport_->Forget(this);
    });
  }
  // The loop can keep a closed one longer than its transport lives.
  ~Incoming() override { loop_->Cancel(timer_); }

  absl::Status Start() { return connection_.Start(); }
  void Close() {
    transport_->loop_->Cancel(timer_);
    connection_.Close();
  }

  void OnBytes(Connection&, std::string_view bytes) override {
    if (!std::exchange(received_any_, true)) {
      if (absl::Status begun = Begin(bytes.front()); !begun.ok()) return Refuse(begun);
    }
    if (absl::Status fed = channel_.Feed(connection_, bytes); !fed.ok()) return Refuse(fed);
    while (connection_.open()) {
      std::string payload;
      const absl::StatusOr<bool> got = channel_.Next(&payload);
      if (!got.ok()) return Refuse(got.status());
      if (!*got) return;
      if (!theirs_.has_value()) {
        if (absl::Status greeted = Greet(payload); !greeted.ok()) return Refuse(greeted);
        continue;
      }
      LaneStats& stats = transport_->stats_[theirs_->from][static_cast<int>(theirs_->lane)];
      ++stats.payloads_received;
      stats.bytes_received += payload.size();
      transport_->receiver_->OnPayload(*theirs_, SharedBytes(std::move(payload)));
    }
  }

  void OnClosed(Connection&, const absl::Status&) override { transport_->Forget(this); }

  uint64_t id() const { return id_; }
  bool greeted() const { return theirs_.has_value(); }
  bool encrypted() const { return channel_.encrypted(); }
  bool IsFrom(NodeId from, node::Lane lane) const {
    return theirs_.has_value() && theirs_->from == from && theirs_->lane == lane;
  }

 private:
  absl::Status Begin(char first_byte) {
    const TlsMode mode = transport_->options_.tls;
    if (first_byte != kTlsFirstByte) {
      if (mode != TlsMode::kOnly) return absl::OkStatus();
      return absl::PermissionDeniedError("it does not use TLS, and namespace.peer.tls is only");
    }
    if (mode == TlsMode::kOff) {
      return absl::UnimplementedError("it wants TLS, and namespace.peer.tls is off");
    }
    channel_.BeginTls(connection_, transport_->ReloadKeys(), TlsSession::Side::kAccepts);
    return absl::OkStatus();
  }

  // Answers a right hello. May also close the connection without an error.
  absl::Status Greet(std::string_view payload) {
    JFS_ASSIGN_OR_RETURN(const node::PeerHello theirs, node::DecodeHello(payload));
    if (!transport_->identified_) {
      // This is not an error. The master still reads its disk, and the peer will try again.
      transport_->Forget(this);
      return absl::OkStatus();
    }
    node::PeerHello ours = transport_->HelloTo(theirs.from, theirs.lane);
    if (ours.from == NodeId{}) ours.from = theirs.to;
    // A master with a wrong hello finds the same reason in its own log, because we dial it, too.
    JFS_RETURN_IF_ERROR(node::CheckHello(ours, theirs));
    JFS_RETURN_IF_ERROR(CheckSender(theirs));
    if (!TakeLane(theirs)) {
      transport_->Forget(this);
      return absl::OkStatus();
    }
    transport_->watch_.NoteHello(theirs, connection_.peer(), EventLoop::Now());
    if (const auto lanes = transport_->outgoing_.find(theirs.from);
        lanes != transport_->outgoing_.end()) {
      Outgoing& control = *lanes->second[static_cast<int>(node::Lane::kControl)];
      if (control.idle()) control.Dial();
    }
    theirs_ = theirs;
    greeted_in_iteration_ = transport_->loop_->iterations();
    channel_.AllowLargeFrames();
    transport_->loop_->Cancel(timer_);
    return channel_.SendFrame(connection_, node::EncodeHello(ours));
  }

  absl::Status CheckSender(const node::PeerHello& theirs) const {
    const Options& options = transport_->options_;
    const Peer* const peer = transport_->FindPeer(theirs.from);
    if (!trusted_ && (peer == nullptr || !peer->removed)) {
      return absl::PermissionDeniedError("its host is that of a removed master");
    }
    // After a change, the sender may be newer than all that this master knows.
    const bool changed = theirs.configuration_hash == 0 || options.self == NodeId{};
    if (peer == nullptr && (!changed || options.masters == nullptr)) {
      return absl::FailedPreconditionError(Concat("it says it is master ", theirs.from.value,
                                                  ", which raft.initial-conf does not have"));
    }
    if (peer != nullptr) return channel_.CheckHost(peer->address.host);
    std::vector<std::string> names = options.masters->hosts();
    names.insert(names.end(), options.hosts.names.begin(), options.hosts.names.end());
    const auto fits = [&](const std::string& name) { return channel_.CheckHost(name).ok(); };
    if (std::ranges::any_of(names, fits)) return absl::OkStatus();
    return absl::UnauthenticatedError(
        "TLS: its certificate is for no known master. Add its name to namespace.peer.hosts");
  }

  // The peer dials again only if its old connection is dead. Closes that one, because we may not
  // have noticed yet. Returns false if the old one stays.
  bool TakeLane(const node::PeerHello& theirs) {
    const auto it = std::ranges::find_if(transport_->incoming_, [&](const auto& other) {
      return other.second->IsFrom(theirs.from, theirs.lane);
    });
    if (it == transport_->incoming_.end()) return true;
    Incoming* const old = it->second.get();
    // After this process was paused, it finds hellos that the peer has long given up, all at once.
    const bool has_lived = transport_->loop_->iterations() > old->greeted_in_iteration_ + 1;
    if (has_lived && !transport_->watch_.AdmitReplacement(
                         theirs, connection_.peer(), old->connection_.peer(), EventLoop::Now())) {
      return false;
    }
    transport_->Forget(old);
    return true;
  }

  void Refuse(const absl::Status& why) {
    const std::string who = theirs_.has_value()
                                ? Concat("master ", theirs_->from.value, " at ", connection_.peer())
                                : connection_.peer();
    // Use only the host in the key. Each attempt has another port, and would get its own log line.
    transport_->Warn(Concat("in ", connection_.peer().substr(0, connection_.peer().rfind(':')), " ",
                            static_cast<int>(why.code())),
                     Concat("peer connection from ", who, " closed: ", ToStd(why.message())));
    transport_->loop_->Cancel(timer_);
    if (connection_.output_bytes() > 0) {
      connection_.CloseAfterFlush();
    } else {
      transport_->Forget(this);
    }
  }

  PeerTransport* const transport_;
  EventLoop* const loop_;
  const uint64_t id_;
  const bool trusted_;  // otherwise it comes from the host of a removed master
  Connection connection_;
  PeerChannel channel_;
  std::optional<node::PeerHello> theirs_;
  uint64_t greeted_in_iteration_ = 0;
  bool received_any_ = false;
  EventLoop::TimerId timer_;
};

class PeerTransport::Listener : public Pollable {
 public:
  Listener(PeerTransport* transport, os::UniqueFd fd) : transport_(transport), fd_(std::move(fd)) {}
  ~Listener() override {
    transport_->loop_->Cancel(retry_);
    if (watched_) transport_->loop_->Remove(fd_.get());
  }
  absl::Status Watch() {
    const absl::Status added = transport_->loop_->Add(fd_.get(), EPOLLIN, this);
    watched_ = added.ok();
    return added;
  }
  void Rest() {
    transport_->loop_->Modify(fd_.get(), 0);
    retry_ = transport_->loop_->After(200 * kMillisecond,
                                      [this] { transport_->loop_->Modify(fd_.get(), EPOLLIN); });
  }
  void OnReady(uint32_t) override { transport_->Accept(); }
  int fd() const { return fd_.get(); }

 private:
  PeerTransport* const transport_;
  const os::UniqueFd fd_;
  bool watched_ = false;
  EventLoop::TimerId retry_;
};

PeerTransport::PeerTransport(EventLoop* loop, Resolver* resolver, Receiver* receiver,
                             Options options)
    : loop_(loop),
      resolver_(resolver),
      receiver_(receiver),
      options_(std::move(options)),
      hosts_(options_.hosts),
      random_(options_.seed) {
  AddLanes();
}

void PeerTransport::AddLanes() {
  for (const Peer& peer : options_.peers) {
    CHECK(peer.id != options_.self);
    for (int lane = 0; lane < node::kLanes; ++lane) {
      std::unique_ptr<Outgoing>& outgoing = outgoing_[peer.id][lane];
      if (!outgoing)
        outgoing = std::make_unique<Outgoing>(this, peer, static_cast<node::Lane>(lane));
      if (identified_ && !peer.removed && outgoing->idle()) outgoing->Dial();
    }
  }
}

void PeerTransport::SetPeers(std::vector<Peer> peers) {
  std::erase_if(outgoing_, [&](const auto& lanes) {
    const auto stays = std::ranges::find(peers, lanes.first, &Peer::id);
    return stays == peers.end() || stays->address != FindPeer(lanes.first)->address;
  });
  std::vector<std::string> removed;
  for (const Peer& peer : peers) {
    if (peer.removed) removed.push_back(peer.address.host);
  }
  removed_hosts_.Set(std::move(removed));
  options_.peers = std::move(peers);
  options_.configuration_hash = 0;
  AddLanes();
}

PeerTransport::~PeerTransport() {
  for (const auto& [id, incoming] : incoming_) incoming->Close();
}

absl::Status PeerTransport::Listen(const HostPort& where) {
  if (options_.tls != TlsMode::kOff) {
    JFS_ASSIGN_OR_RETURN(keys_, LoadTlsKeys(options_.tls_files));
  }
  JFS_ASSIGN_OR_RETURN(os::UniqueFd fd, net::Listen(where, kPeerBacklog));
  listener_ = std::make_unique<Listener>(this, std::move(fd));
  return listener_->Watch();
}

uint16_t PeerTransport::port() const {
  CHECK(listener_ != nullptr);
  const absl::StatusOr<Endpoint> local = LocalEndpoint(listener_->fd());
  CHECK(local.ok());
  const absl::StatusOr<HostPort> parsed = ParseHostPort(local->ToString());
  CHECK(parsed.ok());
  return parsed->port;
}

void PeerTransport::SetIdentity(Incarnation incarnation, ClusterId cluster) {
  incarnation_ = incarnation;
  cluster_ = cluster;
  identified_ = true;
  AddLanes();
}

bool PeerTransport::Send(NodeId to, node::Lane lane, SharedBytes payload) {
  const auto it = outgoing_.find(to);
  if (it == outgoing_.end()) return false;
  CHECK_LE(payload.size(), node::kMaxFrameBytes);
  return it->second[static_cast<int>(lane)]->Send(std::move(payload));
}

bool PeerTransport::Hears(NodeId peer) const {
  return std::ranges::any_of(incoming_, [peer](const auto& one) {
    return one.second->IsFrom(peer, node::Lane::kControl);
  });
}

PeerTransport::LaneStats PeerTransport::stats(NodeId peer, node::Lane lane) const {
  const auto it = stats_.find(peer);
  if (it == stats_.end() || !outgoing_.contains(peer)) return {};
  LaneStats out = it->second[static_cast<int>(lane)];
  out.waiting_bytes = outgoing_.find(peer)->second[static_cast<int>(lane)]->Waiting();
  return out;
}

std::vector<std::string> PeerTransport::DescribeDoubts() const {
  std::vector<std::string> out = watch_.Describe(EventLoop::Now());
  if (options_.tls != TlsMode::kAccept) return out;
  for (const auto& [peer, lanes] : outgoing_) {
    bool plain = false;
    for (int lane = 0; lane < node::kLanes; ++lane) {
      plain |= lanes[lane]->ready() && !lanes[lane]->encrypted();
      for (const auto& [id, incoming] : incoming_) {
        plain |= incoming->IsFrom(peer, static_cast<node::Lane>(lane)) && !incoming->encrypted();
      }
    }
    if (plain) out.push_back(Concat("Master ", peer.value, " is connected without TLS."));
  }
  return out;
}

const PeerTransport::Peer* PeerTransport::FindPeer(NodeId id) const {
  const auto it = std::ranges::find(options_.peers, id, &Peer::id);
  return it == options_.peers.end() ? nullptr : &*it;
}

absl::StatusOr<os::UniqueFd> PeerTransport::BeginConnection(const Endpoint& to) const {
  if (!options_.dial_from_own_address) return StartConnect(to);
  JFS_ASSIGN_OR_RETURN(const Endpoint own, LocalEndpoint(listener_->fd()));
  return StartConnectFrom(own.Host(), to);
}

std::shared_ptr<const TlsKeys> PeerTransport::ReloadKeys() {
  // One byte of an untrusted client leads here, and a long list of authorities takes milliseconds.
  if (EventLoop::Now() < next_reload_) return keys_;
  absl::StatusOr<std::shared_ptr<const TlsKeys>> keys = LoadTlsKeys(options_.tls_files);
  next_reload_ = EventLoop::Now() + kSecond;
  if (keys.ok()) {
    keys_ = *std::move(keys);
  } else {
    Warn("keys", Concat("keeping the old TLS keys: ", MessageOf(keys.status())));
  }
  return keys_;
}

node::PeerHello PeerTransport::HelloTo(NodeId to, node::Lane lane) const {
  return {.from = options_.self,
          .to = to,
          .incarnation = incarnation_,
          .cluster = cluster_,
          .lane = lane,
          .configuration_hash = options_.configuration_hash};
}

void PeerTransport::Accept() {
  for (size_t i = 0; i < options_.max_pending_hellos; ++i) {
    Endpoint peer;
    peer.size = sizeof peer.address;
    os::UniqueFd fd(accept4(listener_->fd(), reinterpret_cast<sockaddr*>(&peer.address), &peer.size,
                            SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!fd.valid()) {
      if (errno == EAGAIN || errno == EWOULDBLOCK) return;
      if (errno == EINTR || errno == ECONNABORTED) continue;
      Warn("accept", Concat("cannot accept peer connections: ",
                            absl::ErrnoToStatus(errno, "accept").ToString()));
      return listener_->Rest();
    }
    const bool hosts_known = hosts_.complete();
    const std::string host = peer.Host();
    const bool trusted = hosts_.Contains(host);
    if (!trusted && !removed_hosts_.Contains(host)) {
      // All untrusted clients share one key, because they may have many addresses.
      if (hosts_known) {
        Warn("unknown host", Concat("peer connection from ", host,
                                    " refused. If that is a master, "
                                    "add the address to namespace.peer.hosts"));
      }
      continue;
    }
    ConfigureStream(fd.get(), options_.keepalive_idle_seconds, options_.user_timeout_millis);
    size_t silent = 0;
    std::shared_ptr<Incoming> oldest_silent;
    for (const auto& [id, incoming] : incoming_) {
      if (incoming->greeted()) continue;
      if (silent++ == 0) oldest_silent = incoming;
    }
    if (silent >= options_.max_pending_hellos) {
      Warn("crowded", Concat("more than ", options_.max_pending_hellos,
                             " connections on the peer port have not completed the handshake: "
                             "closing the oldest"));
      Forget(oldest_silent.get());
    }
    const uint64_t id = next_incoming_++;
    auto incoming = std::make_shared<Incoming>(this, id, std::move(fd), peer, trusted);
    if (absl::Status started = incoming->Start(); !started.ok()) {
      Warn("accept", Concat("cannot watch a peer connection: ", started.ToString()));
      continue;
    }
    incoming_.emplace(id, std::move(incoming));
  }
}

void PeerTransport::Forget(Incoming* incoming) {
  const auto it = incoming_.find(incoming->id());
  if (it == incoming_.end()) return;
  incoming->Close();
  loop_->Dispose(std::move(it->second));
  incoming_.erase(it);
}

void PeerTransport::Warn(std::string_view key, std::string_view text) {
  if (const auto more = log_limit_.Admit(key, EventLoop::Now())) spdlog::warn(Concat(text, *more));
}

void PeerTransport::Info(std::string_view key, std::string_view text) {
  if (const auto more = log_limit_.Admit(key, EventLoop::Now())) spdlog::info(Concat(text, *more));
}

}  // namespace jfs::net
