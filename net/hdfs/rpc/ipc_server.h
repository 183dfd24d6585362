#ifndef NET_HDFS_RPC_IPC_SERVER_H_
#define NET_HDFS_RPC_IPC_SERVER_H_

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "google/protobuf/message_lite.h"

#include "core/net/master_list.h"
#include "net/connection.h"
#include "net/event_loop.h"
#include "net/hdfs/rpc/address_shares.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/hdfs/rpc/ipc_session.h"
#include "net/log_limit.h"
#include "net/lookup_threads.h"
#include "net/socket.h"
#include "os/unique_fd.h"

namespace jfs::rpc {

// Identifies one call that waits for its answer. Unique within one run of the server.
using IpcHandle = uint64_t;

// Becomes true when a connection is closed. Any thread may read it.
using ClosedFlag = std::shared_ptr<const std::atomic<bool>>;

struct IncomingCall {
  IpcHandle handle = 0;
  uint32_t listener = 0;                              // the tag given to Listen
  IpcCall& call;                                      // the handler may move out of it
  const std::string& user;                            // whose rights count
  const std::string& address;                         // of the client, numeric, without port
  std::shared_ptr<const AuthContext> auth = nullptr;  // as in IpcSession
  ClosedFlag closed = nullptr;
};

class CallHandler {
 public:
  virtual ~CallHandler() = default;
  // Handles one call. The handler must answer it exactly once with a Reply function of IpcPorts,
  // now or later, even if the client has gone. The references are valid only during this function.
  virtual void OnCall(const IncomingCall& call) = 0;
};

struct IpcStats {
  size_t connections = 0;
  uint64_t accepted = 0, refused = 0, calls = 0, replies = 0;
  uint64_t protocol_errors = 0, stalled = 0, idle_closed = 0, read_pauses = 0;
  uint64_t hoarders_closed = 0;  // closed because the total was too large
  size_t input_bytes = 0, output_bytes = 0;

  IpcStats& operator+=(const IpcStats& other);
};

// Takes the answers to calls.
class ReplySink {
 public:
  virtual ~ReplySink() = default;

  // `state_id` is the log position that the answer reflects.
  virtual void Reply(IpcHandle handle, std::optional<int64_t> state_id,
                     std::string_view response) = 0;
  virtual void ReplyError(IpcHandle handle, std::optional<int64_t> state_id,
                          const IpcError& error) = 0;
  // Closes the client's connection without an answer. For calls whose outcome is unknown.
  virtual void Abandon(IpcHandle handle) = 0;
};

// The ports for clients, as their handler sees them. IpcServer serves them in the handler's thread,
// and IpcThreads in others.
class IpcPorts : public ReplySink {
 public:
  // Opens one more port. Its calls carry `tag`.
  virtual absl::Status Listen(const net::HostPort& where, uint32_t tag) = 0;
  // Returns the port for `tag`, also if Listen was called with port 0. REQUIRES: Listen(tag)
  // succeeded.
  virtual uint16_t port(uint32_t tag) const = 0;
  // Accepts no new connections from now on.
  virtual void StopListening() = 0;

  virtual IpcStats stats() const = 0;
};

// Server for Hadoop IPC clients. It does the protocol's set-up with each client and passes calls to
// one handler. Answers may come in any order. Lives on the loop's thread.
//
// `Options` limits connections, and calls and unsent bytes per connection. It also limits the total
// of unsent bytes and of unfinished frames.
// - A connection above the limit replaces one of the address that has most. If its own address has
//   about as many, it gets a RetriableException, so Hadoop's clients try again.
// - A user gets at most three quarters of the connections, and a bounded part of each iteration of
//   the loop, however many connections and addresses he has.
// - A client with too many calls or unsent bytes is not read until it has caught up.
// - A client that stalls is closed.
// - If all clients together hold too much, the one that holds most is closed.
class IpcServer : public IpcPorts {
 public:
  struct Options {
    IpcLimits limits;
    std::shared_ptr<const AuthService> auth_service = nullptr;  // null: SIMPLE
    // Each connection is told the learned set once per revision. May be null.
    std::shared_ptr<const net::MasterList> masters = nullptr;
    size_t max_sasl_steps = 1024;  // that wait for their thread; further clients must try again
    size_t max_connections = 20'000;
    size_t max_calls_per_connection = 512;  // delivered and not yet answered
    // Above this, each connection of an address gets one call at a time.
    size_t max_calls_per_address = 2048;
    // The same for the bytes of a user's calls, of which each counts 16 KiB more. Calls of closed
    // connections count, too. At four times as much, further calls get a RetriableException.
    size_t max_load_per_user = 64 << 20;
    // After calls of so many bytes, a user waits for the loop's next iteration. Each counts 256
    // more.
    size_t user_bytes_per_turn = 128 << 10;
    size_t max_output_bytes = 4 << 20;  // per connection, before reading pauses
    // For all connections together. Above this, the connection that holds most is closed, not the
    // newest.
    size_t max_total_output_bytes = 512 << 20;
    size_t max_total_input_bytes = 256 << 20;  // the same for unfinished frames
    Duration setup_timeout = 20 * kSecond;     // from accept to the connection context
    Duration frame_timeout = 60 * kSecond;     // for a whole frame, from its first byte
    Duration stall_timeout = 60 * kSecond;     // without taking any of its answers
    Duration idle_timeout = 3600 * kSecond;    // nothing at all
    // Replaces idle_timeout while more than half of max_connections are open.
    Duration crowded_idle_timeout = 20 * kSecond;
    // Replaces setup_timeout when a new connection needs the place.
    Duration crowded_setup_timeout = kSecond;
    Duration sweep_interval = 5 * kSecond;  // how often the timeouts above are checked
    int keepalive_idle_seconds = 60;
    int user_timeout_millis = 60'000;
  };

  // A connection that nobody serves yet.
  struct Accepted {
    os::UniqueFd fd;
    net::Endpoint peer;
    uint32_t tag = 0;
  };

  // `loop` and `handler` must outlive the server. Also sends the messages of protobuf to our log,
  // for the whole process.
  IpcServer(net::EventLoop* loop, CallHandler* handler, Options options);
  ~IpcServer() override;
  IpcServer(const IpcServer&) = delete;
  IpcServer& operator=(const IpcServer&) = delete;

  // IpcPorts
  absl::Status Listen(const net::HostPort& where, uint32_t tag) override;
  uint16_t port(uint32_t tag) const override;
  void StopListening() override;
  void Reply(IpcHandle handle, std::optional<int64_t> state_id, std::string_view response) override;
  void ReplyError(IpcHandle handle, std::optional<int64_t> state_id,
                  const IpcError& error) override;
  void Abandon(IpcHandle handle) override;
  IpcStats stats() const override { return stats_; }

  void Reply(IpcHandle handle, std::optional<int64_t> state_id,
             const google::protobuf::MessageLite& response);

  // From now on, this server gives new connections to `take`, and does not serve them.
  void PassConnectionsTo(std::function<void(Accepted)> take) { take_ = std::move(take); }
  // Serves a connection that another server has accepted.
  void Adopt(Accepted accepted);

 private:
  class Listener;
  class Client;
  friend class Client;
  struct User {
    size_t connections = 0;
    std::string name;
    size_t load = 0;               // of unanswered calls
    size_t spent = 0;              // in this turn
    std::deque<uint64_t> waiting;  // connections that are paused until a later one
    bool turn_posted = false;
  };

  struct Slot {
    uint32_t generation = 0;
    bool used = false;
    std::weak_ptr<Client> client;
    AddressShares::Share* share = nullptr;
    std::shared_ptr<User> user;
    size_t load = 0;
    CallIdentity identity;
  };

  // Adds an established connection to its user. Returns false if he has too many.
  bool JoinUser(Client* client);
  void ForgetIfIdle(const User& user);
  // Returns whether the client must wait for an answer before its next call.
  bool HasEnoughCalls(const Client& client) const;
  // Returns false if the client has to wait for a later iteration.
  bool HasTurn(Client* client);
  void PostTurn(std::shared_ptr<User> user);
  void Accept(Listener* listener);
  // Closes a connection for one from `address`, if that is fair. Returns whether it did.
  bool MakeRoomFor(const std::string& address);
  // Tells a new client that there is no room for it, and closes.
  void TurnAway(os::UniqueFd fd, size_t connections);
  void Pump(Client* client);
  void Resume(Client* client);
  // Runs the step that the authentication of a client needs, if there is one.
  void StepAuth(Client* client);
  void Remove(Client* client);
  void Send(Client* client, std::string_view bytes);
  // Sends the answer in scratch_.
  void SendAnswer(Client* client);
  // Frees the slot. Returns null if the client has gone. CHECKs that the handle is open: every call
  // is answered once.
  std::shared_ptr<Client> TakeSlot(IpcHandle handle, CallIdentity* identity);
  // Returns the set of masters if the client does not have it yet, or an empty text.
  std::string TakeAnnouncement(Client* client) const;
  void Answered(Client* client);
  // Close the clients that hold most, until the total is within its limit.
  void BoundInput();
  void BoundOutput();
  void CountOutput(Client* client);
  void Sweep();
  void Warn(std::string_view key, std::string_view text);

  net::EventLoop* const loop_;
  CallHandler* const handler_;
  const Options options_;
  std::vector<std::unique_ptr<Listener>> listeners_;
  std::function<void(Accepted)> take_ = [this](Accepted accepted) { Adopt(std::move(accepted)); };
  std::map<uint64_t, std::shared_ptr<Client>> clients_;
  uint64_t next_client_ = 1;
  AddressShares shares_;
  std::set<uint64_t> handshaking_;  // clients without a user yet
  std::map<std::string, std::shared_ptr<User>> users_;
  std::vector<Slot> slots_;
  std::vector<uint32_t> free_slots_;
  net::EventLoop::TimerId sweep_timer_;
  net::LogLimit log_limit_{30 * kSecond};
  IpcStats stats_;
  std::string scratch_;
  struct AuthQueue {
    net::LookupThreads threads;
    size_t steps = 0;
  };
  // The check of a token waits for the namespace. Tickets must not wait behind it.
  AuthQueue tickets_{net::LookupThreads(loop_, 1)}, tokens_{net::LookupThreads(loop_, 4)};
  // Tasks that were posted to the loop run only while this is true.
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_IPC_SERVER_H_
