#ifndef SIM_WORLD_DIRECTOR_H_
#define SIM_WORLD_DIRECTOR_H_

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "sim/world/fault.h"
#include "sim/world/schedule.h"

namespace jfs::sim {

// Records the schedule of a run. In a replay, it also decides which calls and faults happen.
class Director {
 public:
  // `now` is the world's time, and `after` runs an event later.
  using After = std::function<void(Duration, std::function<void()>)>;
  Director(const Micros* now, After after) : now_(*now), after_(std::move(after)) {}

  // REQUIRES: no phase has begun.
  void Replay(Schedule schedule) { planned_ = std::move(schedule); }
  // Null unless this is a replay.
  const Schedule* planned() const { return planned_ ? &*planned_ : nullptr; }
  // Returns what has happened so far.
  Schedule Recorded() const;

  void BeginPhase(RunPhase phase);
  // Records the length of the phase, although the run stays in it.
  void EndPhase();
  Micros phase_began() const { return began_; }

  // Decides about one chance for a fault. `drawn` is what the seed wants. In a replay, a fault
  // takes the first chance for its kind and target from its time on. A `key` that has struck in
  // this phase strikes again, as an outage does for each request.
  bool Strikes(FaultKind kind, uint64_t target, uint64_t key, bool drawn);

  // In a replay, `handler` gets the numbers of the client's calls when they are due. It replaces an
  // earlier handler.
  void Subscribe(uint64_t client, std::function<void(uint64_t call)> handler);
  // Makes the calls of a client that does not wait for answers: those of the replay, or else one at
  // each of `times`, with the numbers 1, 2 and so on. Call it before BeginPhase, at the same time.
  void MakeCalls(uint64_t client, const std::vector<Duration>& times,
                 const std::function<void(uint64_t call)>& handler);
  // Returns a handle for RecordAnswer.
  size_t RecordCall(uint64_t client, uint64_t call);
  void RecordAnswer(size_t handle, bool changed_nothing);

 private:
  struct Chances {
    Micros at;
    uint64_t count = 0;  // in that microsecond
  };

  bool TakeIfDue(const Incident& chance);

  const Micros& now_;
  const After after_;
  std::optional<Schedule> planned_;
  Schedule recorded_;
  RunPhase phase_ = RunPhase::kStart;
  Micros began_;
  std::array<Chances, kFaultKinds> chances_;
  std::array<std::set<uint64_t>, kFaultKinds> struck_;
  std::map<std::pair<FaultKind, uint64_t>, std::deque<Incident>> pending_;  // by kind and target
  std::map<uint64_t, std::function<void(uint64_t)>> clients_;
};

}  // namespace jfs::sim

#endif  // SIM_WORLD_DIRECTOR_H_
