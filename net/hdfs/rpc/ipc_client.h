#ifndef NET_HDFS_RPC_IPC_CLIENT_H_
#define NET_HDFS_RPC_IPC_CLIENT_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "google/protobuf/message_lite.h"

#include "core/base/time.h"
#include "core/net/master_list.h"
#include "core/net/master_selector.h"
#include "net/hdfs/rpc/ipc_link.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/hdfs/rpc/response_decoder.h"
#include "net/security/sasl.h"
#include "net/socket.h"
#include "os/unique_fd.h"

namespace jfs::rpc {

// Client for a group of masters over Hadoop IPC. It finds the leader, and keeps any number
// of calls in flight. After a failover it repeats them with the same client id and call id, so
// each is executed once. Only Poll and Call block. Not thread-safe.
//
// Errors are handled as in Hadoop's own HA client. After a StandbyException or a lost connection it
// tries the next address. After a RetriableException it asks the same master again. Both pauses
// grow. A failed authentication is the answer when it has failed as often in a row as there are
// addresses. Every other error is the answer at once. Unlike Hadoop's client, it also leaves a
// silent master within seconds if there is another address (LivenessCheck).
class IpcClient {
 public:
  struct Options {
    std::vector<net::HostPort> addresses;  // at least one
    std::string user;                      // as in IpcLink::Options
    std::string client_id;                 // 16 bytes; empty: random
    Duration connect_timeout = 3 * kSecond;
    // A server that answers no call for this long counts as dead, even if it responds to pings.
    Duration answer_timeout = 30 * kSecond;
    // The client pauses only after it has tried all addresses, and not after its first failover.
    // The pause is base · 2^n, up to max, times a random factor from 0.5 to 1.5. Hadoop's own
    // values are 500 ms and 15 s.
    Duration backoff_base = 50 * kMillisecond;
    Duration backoff_max = 2 * kSecond;
    // A call that has no answer after this time fails. 0: never.
    Duration give_up_after = 60 * kSecond;
    uint32_t max_response_bytes = 128 << 20;
    std::string relayed_for;               // a numeric address: see kRelayedFor
    security::SaslStarter sasl = nullptr;  // StartKerberos or StartWithToken; null: SIMPLE
    std::string real_user = {};            // as in IpcLink::Options
    absl::Status usable = {};  // not OK: these options are wrong, and every call fails with this
    // If set, it gets the masters' announcements, and replaces `addresses` unless they are
    // `pinned`. The clients that share it tell each other where they have found the leader.
    std::shared_ptr<net::MasterList> masters = nullptr;
    bool pinned = false;
    Duration ping_interval = kSecond;  // see LivenessCheck
    Duration retry_timeout = 0;        // see net::MasterSelector
    // Gets the last error, again and again, while a call has been failing for five seconds.
    void (*on_delay)(const absl::Status&) = nullptr;
    std::string cluster = {};  // see kForCluster; empty: any
  };

  struct Result {
    uint64_t tag = 0;
    int32_t call_id = 0;
    // Not OK: no answer came, so the call may have been executed or not. Says what was tried.
    absl::Status status;
    std::optional<IpcError> error;  // the server's refusal
    std::string response;           // serialized, if there is no error
    std::optional<int64_t> state_id;
    uint32_t attempts = 0;
    bool ok() const { return status.ok() && !error.has_value(); }
  };

  explicit IpcClient(Options options);
  ~IpcClient();
  IpcClient(const IpcClient&) = delete;
  IpcClient& operator=(const IpcClient&) = delete;

  // Queues a call; `tag` comes back with its result. Returns its call id.
  int32_t Submit(std::string_view protocol, std::string_view method, std::string request,
                 uint64_t tag = 0);
  int32_t Submit(std::string_view protocol, std::string_view method,
                 const google::protobuf::MessageLite& request, uint64_t tag = 0);

  // Sends and receives until there is a result, until nothing is in flight, or until `max_wait` has
  // passed. With `max_wait` 0 it does only what is possible at once. Appends to *results.
  void Poll(Duration max_wait, std::vector<Result>* results);

  // Makes one call and waits for its answer. REQUIRES: no other call is in flight.
  Result Call(std::string_view protocol, std::string_view method,
              const google::protobuf::MessageLite& request);

  // Reserves `count` call ids for operations inside a call (importBatch), and returns the first
  // one. No other call of this client gets them.
  int32_t ReserveCallIds(int32_t count);

  size_t outstanding() const { return calls_.size(); }
  const std::string& client_id() const { return options_.client_id; }
  // The master that answers at present, or that is being tried.
  const net::HostPort& current() const { return selector_.current(); }
  // The last announcement on the latest connection. Without one, its revision is 0.
  const net::MasterSet& announced() const { return announced_; }
  uint64_t failovers() const { return selector_.failovers(); }
  // Returns whether a master has answered a call, and so has accepted the credentials.
  bool authenticated() const { return authenticated_; }

 private:
  enum class State : uint8_t { kIdle, kConnecting, kOpen };
  struct Pending {
    uint64_t tag = 0;
    std::string protocol, method, request;
    uint32_t attempts = 0;
    bool sent = false;  // on the present connection
    Micros submitted;
    Micros not_before;     // for RetriableException
    uint32_t retries = 0;  // of RetriableException in a row
  };

  void Advance(Micros now, std::vector<Result>* results);
  void BeginConnect(Micros now);
  void SendDue(Micros now);
  // Returns false if the connection has ended.
  bool Send(int32_t id, std::string_view protocol, std::string_view method,
            std::string_view request, int32_t retry_count);
  bool awaits_response() const;
  void CheckLiveness(Micros now);
  void Write();
  bool Read(std::vector<Result>* results);
  void OnResponse(ResponseDecoder::Response response, std::vector<Result>* results);
  void FailOver(const absl::Status& why);
  void Disconnect();
  // Takes an error after which the connection is useless.
  void OnRefusal(const IpcError& error, std::vector<Result>* results);
  void Finish(std::map<int32_t, Pending>::iterator it, Result result, std::vector<Result>* results);
  Duration TimeToNextEvent(Micros now) const;

  Options options_;
  const std::string caller_context_;
  net::MasterSelector selector_;
  int32_t next_call_id_ = 0;
  std::map<int32_t, Pending> calls_;
  size_t unsent_ = 0;  // of calls_, on the present connection
  State state_ = State::kIdle;
  os::UniqueFd fd_;
  std::optional<IpcLink> link_;  // unless the state is kIdle
  size_t auth_failures_ = 0;     // in a row
  bool authenticated_ = false;
  net::MasterSet announced_;
  size_t endpoint_ = 0;  // for a name with several addresses
  Micros connect_started_;
  Micros last_received_;         // of anything but the response to a ping
  std::optional<int32_t> ping_;  // the call id of one that is in flight
  absl::Status last_error_;
};

// Returns random bytes for a client id.
std::string RandomClientId();

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_IPC_CLIENT_H_
