#ifndef SIM_TABLESTORE_TABLESTORE_H_
#define SIM_TABLESTORE_TABLESTORE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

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
  bool slow_data_table = false;  // nearly all writes to it are throttled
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
  Duration transaction_lifetime = 60 * kSecond;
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

  // Makes the call. `process` and `number` identify it, uniquely in the whole run. When the calling
  // process has died, there are no more attempts and `done` is not called, but requests on the way
  // still take effect.
  void Call(DecisionKey process, uint64_t number, ots::Request request,
            const ots::CallOptions& options, AskCaller caller, Done done);
  // From now on, `watcher` hears of each change of the fence at once. For oracles.
  void WatchFence(FenceWatcher watcher) { watchers_.push_back(std::move(watcher)); }

  // Lets so many more attempts through, and is then away for `length`. Also after the faults.
  void PlanOutage(uint64_t attempts, Duration length) { planned_outage_ = {attempts, length}; }

  // All rows, for oracles.
  const kv::MemoryStore& rows() const { return store_; }
  // Returns what a request would be answered with now, without any fault. For oracles. REQUIRES: a
  // read.
  ots::Answer Look(const ots::Request& request);
  // Executes a request at once, as an operator with the service's own tools would.
  void Tamper(const ots::Request& request) { Execute(request, 0, false); }
  // Returns who may write the mirror now, or nothing if there is no mirror.
  std::optional<mirror::Fence> MirrorFence();

 private:
  struct UnderWay;
  // A request whose sender has given up. At a random time it would hardly ever do harm. So some
  // wait for a write of another process, and land right before or after it.
  struct Late {
    enum class Aim : uint8_t { kNone, kBefore, kAfter };
    ots::Request request;
    uint64_t process = 0;
    Aim aim = Aim::kNone;
  };

  void Take(std::shared_ptr<UnderWay> call, ots::NextStep step);
  void Attempt(const std::shared_ptr<UnderWay>& call, Micros until);
  // Ends the attempt at `at`, if the calling process still lives.
  void EndAt(Micros at, std::shared_ptr<UnderWay> call, ots::AttemptEnd end);
  ots::Answer Execute(const ots::Request& request, uint64_t row_seed, bool partial);
  // Executes a request whose sender will not get the answer.
  ots::Answer ExecuteUnheard(const ots::Request& request, uint64_t row_seed, bool partial);
  void Land(uint64_t late);
  void Collide(const UnderWay& call, Late::Aim aim);
  // Returns whether an attempt that begins now meets an outage.
  bool MeetOutage();
  std::optional<mirror::Fence> ReadFence();
  bool MirrorIsSealed();
  WallMillis ServiceTime() const;

  World* world_;
  Probes* probes_;
  TablestoreOptions options_;
  kv::MemoryStore store_;
  std::unique_ptr<ots_mock::Engine> engine_;
  std::optional<mirror::Fence> fence_;
  bool fence_is_known_ = false;  // no request since then can have changed it
  std::vector<FenceWatcher> watchers_;
  std::optional<mirror::Fence> watched_;
  std::map<uint64_t, Late> late_;  // by number
  uint64_t last_late_ = 0;
  std::map<uint64_t, uint64_t> puts_;  // how many PutRow each process has sent
  struct PlannedOutage {
    uint64_t after_attempts;
    Duration length;
  };
  std::optional<PlannedOutage> planned_outage_;
  Micros away_until_;
};

}  // namespace jfs::sim

#endif  // SIM_TABLESTORE_TABLESTORE_H_
