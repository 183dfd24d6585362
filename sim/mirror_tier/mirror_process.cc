#include "sim/mirror_tier/mirror_process.h"

#include <utility>

#include "core/base/concat.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

MirrorProcess::MirrorProcess(MirrorSite* site, MirrorCluster* cluster, std::string name)
    : site_(site), own_cluster_(cluster), name_(std::move(name)), number_(++site->processes) {
  site_->world->After(0, [this] { Step(); });
}

void MirrorProcess::Pause(Duration time) {
  paused_until_ = site_->world->now() + time;
  site_->world->After(time, [this] { Step(); });
}

void MirrorProcess::Crash(std::string_view when) {
  site_->world->Trace("!" + name_, Concat("crash ", when));
  Kill();
  own_cluster_->Elect();
}

void MirrorProcess::Step() {
  World* const world = site_->world;
  if (dead_ || world->now() < paused_until_) return;
  Effects effects = StepMachine(world->now(), std::exchange(ended_, {}));
  for (const Event& event : effects.events) {
    if (world->tracing()) world->Trace(name_, event.text);
  }
  const auto caller = [this, world] {
    using Caller = Tablestore::Caller;
    if (dead_) return Caller::kDead;
    return world->now() < cut_off_until_ ? Caller::kCutOff : Caller::kConnected;
  };
  for (mirror::Call& call : effects.calls) {
    if (deposed_ && !mirror::IsRead(call.request)) site_->probes->Hit(Probe::kStaleWriters);
    // Crashes at random times would seldom fall between two writes that belong together.
    const bool crashes =
        leads() && !mirror::IsRead(call.request) &&
        world->Fault(FaultKind::kSendCrash, DecisionKey::Of(6001, number_, call.token.value),
                     {1, 25}, number_);
    site_->service->Call(DecisionKey::Of(6000, number_), call.token.value, std::move(call.request),
                         call.options, caller,
                         [this, token = call.token](mirror::StoreOutcome outcome) {
                           ended_.push_back({token, std::move(outcome)});
                           Step();
                         });
    if (crashes) return Crash("after a request");
  }
  if (effects.deadline <= world->now()) Violate("liveness", Concat(name_, " waits busily"));
  if (std::exchange(timer_, effects.deadline) == effects.deadline || timer_ == kNever) return;
  world->At(timer_, [this, world] {
    if (timer_ == world->now()) Step();
  });
}

}  // namespace jfs::sim
