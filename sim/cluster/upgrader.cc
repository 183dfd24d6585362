#include "sim/cluster/upgrader.h"

namespace jfs::sim {

void Upgrader::Start() {
  for (const NodeId node : cluster_->nodes()) {
    cluster_->process(node).Install(cluster_->config().options.released);
  }
  ScheduleNext();
}

void Upgrader::ScheduleNext() {
  const Duration pause =
      world_->Between(Stream::kNemesis, DecisionKey::Of(700, changes_), kSecond, 12 * kSecond);
  world_->After(pause, [this] { ChangeNext(); });
}

bool Upgrader::SaveFinalizedState(Process& process) {
  const uint64_t old = cluster_->history().last_old_entry();
  const auto saved = [&] {
    return old == 0 || process.state().DurablePosition().index.value > old;
  };
  if (!saved() && process.running()) process.state().WriteOut();
  return saved();
}

void Upgrader::ChangeNext() {
  if (world_->frozen()) return;
  // An upgrade begins with a cluster that is set up.
  if (cluster_->history().mutations() == 0) return ScheduleNext();
  const uint64_t masters = cluster_->nodes().size();
  const bool forward = changes_ / masters % 2 == 0 || cluster_->IsUpgradeFinal();
  Process& process = cluster_->process(cluster_->nodes()[changes_ % masters]);
  ++changes_;
  // One master may need a snapshot, or be refused, as long as the others have their states.
  if (process.id() != cluster_->victim() && !SaveFinalizedState(process)) return ScheduleNext();
  process.Install(forward ? &MakeCurrentMaster : cluster_->config().options.released);
  probes_->Hit(forward ? Probe::kUpgrades : Probe::kDowngrades);
  if (world_->tracing()) {
    world_->Trace("!" + process.name(), forward ? "is upgraded" : "goes back to the last release");
  }
  // If the master does not hear this, the other version comes with its next start.
  process.Take(node::Drain{});
  ScheduleNext();
}

void Upgrader::Finish() {
  for (const NodeId node : cluster_->nodes()) {
    Process& process = cluster_->process(node);
    if (!SaveFinalizedState(process)) continue;
    process.Install(&MakeCurrentMaster);
    if (process.running() && process.master().current() == nullptr) cluster_->Crash(node, kSecond);
  }
}

}  // namespace jfs::sim
