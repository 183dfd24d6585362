#ifndef SIM_MIRROR_TIER_MIRROR_PROCESS_H_
#define SIM_MIRROR_TIER_MIRROR_PROCESS_H_

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "core/base/event.h"
#include "core/mirror/io.h"
#include "sim/cluster/run_config.h"
#include "sim/mirror_store/mirror_service.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// What the clusters of a run of the mirror tier share. It must outlive them.
struct MirrorSite {
  World* world = nullptr;
  Probes* probes = nullptr;
  MirrorService* service = nullptr;
  const RunConfig* config = nullptr;
  uint64_t processes = 0;    // so far
  bool corrupt = false;      // somebody has tampered with the mirror
  Duration clock_ahead = 0;  // of all leaders

  WallMillis wall() const {
    return WallMillis(1'700'000'000'000 + (world->now().value + clock_ahead) / kMillisecond);
  }
};

class MirrorCluster;

// A leader, reduced to one machine of core/mirror: its timer, its calls and its faults. It must
// outlive the events of the world.
class MirrorProcess {
 public:
  // The first step is a later event.
  MirrorProcess(MirrorSite* site, MirrorCluster* cluster, std::string name);
  virtual ~MirrorProcess() = default;

  // Steps the machine, unless the process is dead or paused.
  void Step();
  void Kill() { dead_ = true; }
  // Kills the process as a fault, and lets its cluster elect the next leader.
  void Crash(std::string_view when);
  // Another master leads. This one does not know it, and nothing that it proposes is committed.
  void Depose() { deposed_ = true; }
  void Pause(Duration time);
  void CutOff(Duration time) { cut_off_until_ = site_->world->now() + time; }

  bool leads() const { return !dead_ && !deposed_; }
  const std::string& name() const { return name_; }

 protected:
  struct Effects {
    std::vector<mirror::Call> calls;
    std::vector<Event> events;
    Micros deadline = kNever;
  };
  virtual Effects StepMachine(Micros now, std::span<const mirror::CallEnded> ended) = 0;

 private:
  MirrorSite* const site_;
  MirrorCluster* const own_cluster_;
  const std::string name_;
  const uint64_t number_;
  bool dead_ = false, deposed_ = false;
  Micros paused_until_, cut_off_until_;
  Micros timer_ = kNever;
  std::vector<mirror::CallEnded> ended_;
};

// A cluster of that tier: one leader after the other.
class MirrorCluster {
 public:
  virtual ~MirrorCluster() = default;
  // Deposes the leader, and starts one with the next term.
  virtual void Elect() = 0;
  virtual MirrorProcess& leader() = 0;
};

}  // namespace jfs::sim

#endif  // SIM_MIRROR_TIER_MIRROR_PROCESS_H_
