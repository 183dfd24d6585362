#ifndef NET_PEER_PEER_TRANSPORT_H_
#define NET_PEER_PEER_TRANSPORT_H_

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"

#include "core/base/bytes.h"
#include "core/base/identity.h"
#include "core/base/random.h"
#include "core/node/io.h"
#include "core/node/peer_wire.h"
#include "net/connection.h"
#include "net/event_loop.h"
#include "net/host_list.h"
#include "net/log_limit.h"
#include "net/master_hosts.h"
#include "net/peer/peer_tls.h"
#include "net/peer/peer_watch.h"
#include "net/resolver.h"
#include "net/socket.h"
#include "net/trusted_hosts.h"
#include "os/unique_fd.h"

namespace jfs::net {

// Neighbours in this order work together, so a cluster can change one master at a time.
enum class TlsMode : uint8_t {
  kOff,
  kAccept,  // takes TLS and plain connections; dials with TLS, and plain if the peer refuses that
  kOnly,
};

// Carries payloads between masters. The sender dials one connection for every peer and lane, so a
// pair of masters has up to six. A connection carries payloads only from the side that dialled.
// Both sides begin with a hello (core/node/peer_wire.h). Each closes if the other's hello is wrong.
// The side that accepts sends its hello only after a right one, so untrusted clients learn nothing.
//
// Delivery is at most once, and in order within a connection. A payload is dropped if there is no
// connection, or if the lane's budget is used up. Raft repeats what matters. Nothing here blocks.
// Lives on the loop's thread.
class PeerTransport {
 public:
  struct Peer {
    NodeId id;
    HostPort address;
    // It may connect, whatever `hosts` says, and is dialled only then: to tell it of its removal.
    bool removed = false;
  };

  struct Options {
    NodeId self;              // NodeId{}: a new master, which answers under any number
    std::vector<Peer> peers;  // without self
    uint64_t configuration_hash = 0;
    HostList hosts = {.everybody = true};  // that may connect
    // A master that `peers` lacks needs a certificate for one of these, or for a name in `hosts`.
    std::shared_ptr<const MasterHosts> masters = nullptr;
    TlsMode tls = TlsMode::kOff;
    TlsFiles tls_files;  // read again for new connections, so keys can change without a restart
    // Dials from the address of Listen. Otherwise the system chooses.
    bool dial_from_own_address = false;
    // Bytes that may wait for one lane of one peer.
    std::array<size_t, node::kLanes> lane_budget = {4 << 20, 64 << 20, 16 << 20};
    Duration min_backoff = 50 * kMillisecond;
    Duration max_backoff = 2 * kSecond;
    Duration connect_timeout = 3 * kSecond;
    Duration hello_timeout = 5 * kSecond;
    // If data waits and the peer takes none for this long, the connection is closed.
    Duration stall_timeout = 10 * kSecond;
    size_t max_pending_hellos = 64;  // accepted connections whose hello has not come
    int keepalive_idle_seconds = 5;
    int user_timeout_millis = 10'000;
    uint64_t seed = 0;  // of the jitter in back-off
  };

  class Receiver {
   public:
    virtual ~Receiver() = default;
    // `hello` is the one that the sender has begun this connection with.
    virtual void OnPayload(const node::PeerHello& hello, SharedBytes payload) = 0;
    // The peer's connection has ended, and its port refuses ours. Comes with each further attempt.
    virtual void OnGone(NodeId /*peer*/) {}
  };

  struct LaneStats {
    bool connected = false;
    std::string failure;  // why the last connection or attempt has ended
    uint64_t payloads_sent = 0, bytes_sent = 0, payloads_dropped = 0;
    uint64_t payloads_received = 0, bytes_received = 0;
    uint64_t connects = 0, failures = 0;
    size_t waiting_bytes = 0;
  };

  // All pointers must outlive the transport.
  PeerTransport(EventLoop* loop, Resolver* resolver, Receiver* receiver, Options options);
  ~PeerTransport();
  PeerTransport(const PeerTransport&) = delete;
  PeerTransport& operator=(const PeerTransport&) = delete;

  // Also reads the files for TLS. Call it before SetIdentity.
  absl::Status Listen(const HostPort& where);
  uint16_t port() const;

  // Sets what every hello says about us from now on. Open connections stay. The first call starts
  // to dial, because peers must not learn an incarnation that is not on disk yet. Until then,
  // payloads from peers are refused.
  void SetIdentity(Incarnation incarnation, ClusterId cluster);

  // Replaces the peers by those of a changed set of masters. From then on, hellos say so. Peers
  // that stay keep their connections.
  void SetPeers(std::vector<Peer> peers);

  // Queues `payload`. Returns false if it was dropped, also because `to` is no peer. REQUIRES: the
  // payload fits into a frame.
  bool Send(NodeId to, node::Lane lane, SharedBytes payload);

  // Returns whether the control connection from a peer is open.
  bool Hears(NodeId peer) const;
  LaneStats stats(NodeId peer, node::Lane lane) const;
  // Returns sentences for operators: which peers are connected without TLS although it is
  // accepted, and what PeerWatch has seen.
  std::vector<std::string> DescribeDoubts() const;

 private:
  class Outgoing;
  class Incoming;
  class Listener;

  node::PeerHello HelloTo(NodeId to, node::Lane lane) const;
  void AddLanes();
  // Returns null if `id` is no peer.
  const Peer* FindPeer(NodeId id) const;
  absl::StatusOr<os::UniqueFd> BeginConnection(const Endpoint& to) const;
  // Returns what the files have now, or the last keys that could be read.
  std::shared_ptr<const TlsKeys> ReloadKeys();
  void Accept();
  void Forget(Incoming* incoming);
  void Warn(std::string_view key, std::string_view text);
  void Info(std::string_view key, std::string_view text);

  EventLoop* const loop_;
  Resolver* const resolver_;
  Receiver* const receiver_;
  Options options_;
  const TrustedHosts hosts_;
  MasterHosts removed_hosts_{std::vector<std::string>()};
  std::shared_ptr<const TlsKeys> keys_;
  Micros next_reload_;
  PeerWatch watch_;
  Incarnation incarnation_;
  ClusterId cluster_;
  bool identified_ = false;
  std::unique_ptr<Listener> listener_;
  std::map<NodeId, std::array<std::unique_ptr<Outgoing>, node::kLanes>> outgoing_;
  std::map<uint64_t, std::shared_ptr<Incoming>> incoming_;
  uint64_t next_incoming_ = 1;
  std::map<NodeId, std::array<LaneStats, node::kLanes>> stats_;
  LogLimit log_limit_{10 * kSecond};
  Random random_;
};

}  // namespace jfs::net

#endif  // NET_PEER_PEER_TRANSPORT_H_
