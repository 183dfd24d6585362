#ifndef CORE_ZONES_KEY_BROKER_H_
#define CORE_ZONES_KEY_BROKER_H_

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/base/event.h"
#include "core/base/planted_bug.h"
#include "core/node/io.h"
#include "core/ns/api/request.h"
#include "core/zones/kms.h"

namespace jfs::zones {

// Adds to a leader's commands what they need from the KMS. The namespace says so with kKeyNeeded;
// the broker then holds the command, asks, and submits it again. It keeps a pool of EDEKs for each
// key, so creates rarely wait. An EDEK returns to its pool only if its create was certainly
// refused.
//
// A pure state machine, for one thread. It must outlive the callbacks that it passes on.
class KeyBroker {
 public:
  using Done = std::function<void(const node::ClientReply&)>;
  // Gives a command to the node, and calls Done later.
  using Submit = std::function<void(ns::Command, Done)>;

  struct Options {
    uint32_t pool_size = 256;
    // In seconds: how long a command waits for the KMS, after which a pool is replaced so that it
    // follows a key roll, and after which an unused one is dropped.
    uint64_t timeout = 30, refresh = 60, expiry = 12 * 3600;
    size_t max_waiting = 10'000;  // creates, for each key
    PlantedBugs bugs = {};
  };

  KeyBroker(const Options& options, Kms kms) : options_(options), kms_(std::move(kms)) {}

  // Runs a Create, CreateZone or ReencryptZone. `likely_key` is that of a Create's zone, or empty;
  // it only saves an attempt. `done` gets the final reply, which is kKmsFailed after the timeout.
  void Run(ns::Command command, const std::string& likely_key, Submit submit, Done done);

  // Returns whether a `likely_key` could be of any use.
  bool has_pools() const { return !pools_.empty(); }

  // Call it once a second.
  void Tick(bool leads);

  // Returns what has happened since the last call, for the log.
  std::vector<Event> TakeEvents() { return std::exchange(events_, {}); }

 private:
  struct Call {
    ns::Command command;
    Submit submit;
    Done done;
    uint64_t deadline = 0;
    uint64_t batch = 0;  // of the EDEK in this attempt; 0: none
  };
  using CallPtr = std::shared_ptr<Call>;
  struct Pool {
    std::vector<ns::NewEdek> edeks;
    std::list<CallPtr> waiting;
    uint64_t batch = 0;  // identifies the response that `edeks` are from; 0 once they are void
    size_t fetched = 0;  // by the last request; a KMS may send fewer than it is asked for
    bool fetching = false;
    uint64_t asked = 0, used = 0;  // by now_
    std::string problem;           // of the last request
  };

  void Attempt(const CallPtr& call);
  void OnReply(const CallPtr& call, const node::ClientReply& reply);
  void TakeBackUnused(Call* call, const node::ClientReply& reply);
  // For the two calls of administrators, which get a fresh answer or fail at once.
  void AskFor(const CallPtr& call, const std::string& key);
  // Hands EDEKs to waiting creates, and refills the pool.
  void Serve(const std::string& key);
  void Fetch(const std::string& key);
  void OnEdeks(const std::string& key, uint64_t after, absl::StatusOr<KmsResponse> response);
  void Fail(const CallPtr& call, std::string why) const;

  const Options options_;
  const Kms kms_;
  std::map<std::string, Pool> pools_;  // by the name of the key
  uint64_t now_ = 0;                   // in ticks
  uint64_t batches_ = 0;
  ns::Position seen_;  // the latest in a reply
  std::vector<Event> events_;
};

}  // namespace jfs::zones

#endif  // CORE_ZONES_KEY_BROKER_H_
