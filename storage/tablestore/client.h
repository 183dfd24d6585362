#ifndef STORAGE_TABLESTORE_CLIENT_H_
#define STORAGE_TABLESTORE_CLIENT_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/ots/exchange.h"
#include "core/ots/retrying_call.h"
#include "storage/cloud/credential_cache.h"
#include "storage/cloud/route.h"

// Tablestore over HTTP. The pure state machines emit ots::Request and ots::CallOptions. This client
// makes the calls and returns an ots::Outcome, like the service of the simulator. ots::RetryingCall
// decides about attempts and pauses, in both.
namespace jfs::tablestore {

struct ClientOptions {
  // "https://INSTANCE.REGION.ots.aliyuncs.com", without path and query.
  std::string endpoint;
  std::string instance;
  storage::CredentialOptions credentials;
  storage::Route route;
  // Connections at a time. More attempts wait for a free one, as long as their time allows.
  int max_connections = 16;
  // A larger answer ends its attempt.
  uint64_t max_answer_bytes = uint64_t{16} << 20;
  // Whether answers must have the right digest and signature. An answer without them counts as no
  // answer, so it is unknown whether the attempt had an effect.
  bool verify_answers = true;
  // Returns random numbers for the pauses. The client's thread calls it. Unset: the system's
  // generator.
  std::function<uint64_t()> jitter;
  // Returns milliseconds since 1970, for the date in requests. Unset: the system's clock.
  std::function<int64_t()> wall_clock;
  // Returns the time for deadlines and pauses. The client's thread calls it. The clock must go on
  // while the machine is suspended. Otherwise a waiting write could go out long after its deadline,
  // when the caller believes that it was refused. Unset: EventLoop::Now.
  std::function<Micros()> clock;
};

struct ClientStats {
  uint64_t calls = 0;      // ended
  uint64_t attempts = 0;   // ended
  uint64_t throttled = 0;  // attempts answered with OTSServerBusy or the like
  uint64_t failed = 0;     // attempts that got no answer
  uint64_t bytes_sent = 0;
  uint64_t bytes_received = 0;  // bodies of answers
};

// Threads: any thread may call any function. The client has one thread of its own, which makes the
// requests and runs the callbacks.
class Client {
 public:
  using Done = std::function<void(jfs::ots::Outcome)>;

  // Checks the options. InvalidArgument names one that cannot be right. Does not connect.
  static absl::StatusOr<std::unique_ptr<Client>> Create(ClientOptions options);
  // Ends all calls, and runs their callbacks before it returns. Calls that were not sent count as
  // refused; the outcome of the others is unknown. Must not run on the client's own thread.
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // Makes the call, and then runs `done` once with its outcome. `done` runs on the client's thread,
  // so it must not block. Messages in outcomes contain no secrets.
  void Call(jfs::ots::Request request, const jfs::ots::CallOptions& options, Done done);
  // Does the same and waits for the outcome. Must not run on the client's own thread.
  jfs::ots::Outcome CallAndWait(jfs::ots::Request request, const jfs::ots::CallOptions& options);

  ClientStats stats() const;

 private:
  class Impl;
  explicit Client(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace jfs::tablestore

#endif  // STORAGE_TABLESTORE_CLIENT_H_
