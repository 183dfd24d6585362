#ifndef SIM_WORLD_WORLD_H_
#define SIM_WORLD_WORLD_H_

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <iosfwd>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/functional/function_ref.h"

#include "core/base/identity.h"
#include "core/base/time.h"
#include "sim/explain/timeline.h"
#include "sim/world/director.h"
#include "sim/world/fault.h"
#include "sim/world/recipe.h"

namespace jfs::sim {

// Decisions that are not about faults: delays and choices of the workload. The streams are
// independent.
enum class Stream : uint64_t {
  kSwarm = 1000,
  kNetworkDelay,
  kDiskLatency,
  kStateLatency,
  kLoopLatency,
  kNemesis,
  kWorkload,
  kCrashImage,
  kClock,
  kNodeSeed,
  kOracle,
  kTablestore,
  kBlockStore,
};

// Returns the name of a master in the trace. A run can have several clusters, one after the other.
// `generation` counts them from 0: the masters are n1, n2 and n3, then 2n1, 2n2 and so on.
std::string MasterName(uint64_t generation, NodeId node);

// Everything that a run can observe: virtual time, pending events, and the decisions of the seed.
// Equal seeds and equal code give equal runs, byte for byte, with every compiler. fingerprint()
// makes this testable. Single-threaded.
class World {
 public:
  using Event = absl::AnyInvocable<void() &&>;

  // `faults` can occur in this run. `trace` can be null; otherwise it gets one line for each event
  // of interest. The same goes for `timeline`. Tracing changes nothing else.
  World(uint64_t seed, FaultSet faults, std::ostream* trace, Timeline* timeline = nullptr);
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  // Microseconds since the run began, in the real time of this world.
  Micros now() const { return now_; }

  // Runs `event` at now() + delay. Events due at the same time run in the order in which they were
  // scheduled.
  void After(Duration delay, Event event);
  // REQUIRES: at >= now().
  void At(Micros at, Event event);
  // Runs the next event. Returns false if there is none.
  bool RunNext();
  // Runs events until `done` holds, for `limit` at most. Returns whether it holds.
  bool RunUntil(Duration limit, absl::FunctionRef<bool()> done);
  // Begins a phase, and runs its events for `length`, or for as long as a replay says.
  void RunPhaseFor(RunPhase phase, Duration length);
  uint64_t events_run() const { return events_run_; }

  // From the time of the branch on, the seed is another one. REQUIRES: branches come in order.
  void AddBranch(Branch branch) { branches_.push_back(branch); }
  Director& director() { return director_; }

  // A pure function of (seed, stream, decision).
  uint64_t Draw(Stream stream, DecisionKey decision) const;
  // Returns a number from `low` to `high`, both included, with equal probability.
  uint64_t Between(Stream stream, DecisionKey decision, uint64_t low, uint64_t high) const;
  bool Chance(Stream stream, DecisionKey decision, Ratio probability) const;

  // Returns true with `probability`. A pure function of (seed, kind, decision), except in a replay.
  // Always false if `kind` is off in this run, and after FreezeFaults(). `target` tells the places
  // apart where this kind can strike, such as masters or connections.
  bool Fault(FaultKind kind, DecisionKey decision, Ratio probability, uint64_t target = 0);
  // Returns true if `kind` is on in this run and faults still occur.
  bool Possible(FaultKind kind) const { return !frozen_ && faults_.Without(suspended_).Has(kind); }
  FaultSet faults() const { return faults_; }
  void FreezeFaults() { frozen_ = true; }
  // These kinds do not occur until the next call.
  void SuspendFaults(FaultSet kinds) { suspended_ = kinds; }
  // Makes a kind so many times as likely, up to an even chance.
  void Amplify(FaultKind kind, uint32_t factor) { amplified_[static_cast<size_t>(kind)] = factor; }
  bool frozen() const { return frozen_; }
  // From now on, `watcher` hears of each fault as it strikes. It replaces an earlier one.
  void WatchFaults(std::function<void(FaultKind)> watcher) { fault_watcher_ = std::move(watcher); }

  // Adds something that just happened to the hash of the run. The time of the event is always
  // included.
  void Note(uint64_t what);
  uint64_t fingerprint() const { return fingerprint_; }

  bool tracing() const { return trace_ != nullptr || timeline_ != nullptr; }
  // Writes one line: time, `who` (empty for the world itself), text. A "!" before `who` marks a
  // fault.
  void Trace(std::string_view who, std::string_view text,
             Timeline::Kind kind = Timeline::Kind::kNote);
  // For what is too much for the trace. Can be null.
  Timeline* timeline() const { return timeline_; }

 private:
  struct Scheduled {
    Micros at;
    uint64_t sequence = 0;
    size_t slot = 0;  // in `events_`
    // For the heap functions of the standard library, whose top is the greatest element.
    friend bool operator<(const Scheduled& a, const Scheduled& b) {
      if (a.at != b.at) return a.at > b.at;
      return a.sequence > b.sequence;
    }
  };

  uint64_t seed_;
  std::deque<Branch> branches_;  // that are still to come
  FaultSet faults_, suspended_;
  std::array<uint32_t, kFaultKinds> amplified_ = {};
  bool frozen_ = false;
  std::function<void(FaultKind)> fault_watcher_;
  std::ostream* trace_;
  Timeline* timeline_;
  Micros now_;
  Director director_{&now_, [this](Duration delay, std::function<void()> event) {
                       After(delay, std::move(event));
                     }};
  uint64_t next_sequence_ = 0;
  uint64_t events_run_ = 0;
  uint64_t fingerprint_;
  // The heap moves its elements all the time, so the functions lie beside it.
  std::vector<Scheduled> queue_;
  std::vector<Event> events_;
  std::vector<size_t> free_slots_;
};

}  // namespace jfs::sim

#endif  // SIM_WORLD_WORLD_H_
