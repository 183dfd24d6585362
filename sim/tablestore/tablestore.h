#ifndef SIM_TABLESTORE_TABLESTORE_H_
#define SIM_TABLESTORE_TABLESTORE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "absl/functional/any_invocable.h"

#include "core/base/time.h"
#include "core/kv/memory_store.h"
#include "core/mirror/fence.h"
#include "core/ots/exchange.h"
#include "core/ots/retrying_call.h"
#include "ots_mock/engine/engine.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

struct TablestoreOptions {
  Duration latency_low = 500;
  Duration latency_high = 20 * kMillisecond;
  // Rates of faults per attempt.
  Ratio throttle{1, 30};
  Ratio error{1, 40};
  Ratio late{1, 40};
  Ratio lost{1, 40};
  Ratio partial{1, 20};
  // The part of the time with an outage, in slots of this length.
  Ratio outage{1, 8};
  Duration outage_slot = 4 * kSecond;
  // The longest time after which a late request still takes effect.
  Duration late_bound = 60 * kSecond;
  bool atomic_batches = true;
};

// Tablestore, with the mirrors of all clusters of a run. It is the engine of the mock. In between,
// requests suffer everything that a network and a busy service do to them. A call is an
// ots::RetryingCall, as in production.
class Tablestore {
 public:
  using Done = absl::AnyInvocable<void(ots::Outcome) &&>;
  // What has become of the process that makes a call.
  enum class Caller : uint8_t { kConnected, kCutOff, kDead };
  using AskCaller = absl::AnyInvocable<Caller() const>;
  using FenceWatcher = absl::AnyInvocable<void(const mirror::Fence&)>;

  Tablestore(World* world, Probes* probes, TablestoreOptions options);

  // Makes the call. `who` identifies it, uniquely in the whole run. When the calling process has
  // died, there are no more attempts and `done` is not called, but
  // requests on the way still take effect.
  void Call(DecisionKey who, ots::Request request, const ots::CallOptions& options,
            AskCaller caller, Done done);
  // From now on, `watcher` hears of each change of the fence at once. For oracles.
  void WatchFence(FenceWatcher watcher) { watcher_ = std::move(watcher); }

  // All rows, for oracles.
  const kv::MemoryStore& rows() const { return store_; }
  // Returns what a request would be answered with now, without any fault. For oracles. REQUIRES: a
  // read.
  ots::Answer Look(const ots::Request& request);
  // Returns who may write the mirror now, or nothing if there is no mirror.
  std::optional<mirror::Fence> MirrorFence();

 private:
  struct UnderWay;

  void Take(std::shared_ptr<UnderWay> call, ots::NextStep step);
  void Attempt(const std::shared_ptr<UnderWay>& call, Micros until);
  // Ends the attempt at `at`, if the calling process still lives.
  void EndAt(Micros at, std::shared_ptr<UnderWay> call, ots::AttemptEnd end);
  ots::Answer Execute(const ots::Request& request, uint64_t row_seed, bool partial);
  // Executes a request whose sender will not get the answer.
  ots::Answer ExecuteUnheard(const ots::Request& request, uint64_t row_seed, bool partial);
  bool MirrorIsSealed();
  WallMillis ServiceTime() const;

  World* world_;
  Probes* probes_;
  TablestoreOptions options_;
  kv::MemoryStore store_;
  std::unique_ptr<ots_mock::Engine> engine_;
  FenceWatcher watcher_;
  uint64_t watched_revision_ = 0;
};

}  // namespace jfs::sim

#endif  // SIM_TABLESTORE_TABLESTORE_H_
