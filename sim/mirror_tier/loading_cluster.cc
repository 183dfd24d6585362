#include "sim/mirror_tier/loading_cluster.h"

#include <utility>

#include "core/base/concat.h"
#include "sim/oracle/violation.h"
#include "sim/world/dice.h"

namespace jfs::sim {

class LoadingCluster::Leader final : public MirrorProcess {
 public:
  explicit Leader(LoadingCluster* cluster)
      : MirrorProcess(cluster->site_, cluster,
                      Concat(cluster->name_, "-", cluster->leaders_.size() + 1)),
        cluster_(cluster),
        dice_(cluster->site_->world, DecisionKey::Of(6100, cluster->site_->processes)),
        loader_(cluster->site_->config->node.mirror.destination(), cluster->limits_, cluster->name_,
                cluster->sealed_, cluster->site_->config->options.bugs),
        cursor_(cluster->cursor_),
        sealed_(cluster->sealed_.has_value()) {}

 private:
  Effects StepMachine(Micros now, std::span<const mirror::CallEnded> ended) override {
    if (leads()) {
      cursor_ = cluster_->cursor_;
      sealed_ = cluster_->sealed_.has_value();
    }
    mirror::LoadOutput out = loader_.Step(now, cursor_, sealed_, ended);
    for (const mirror::Call& call : out.calls) {
      if (cluster_->limits_.clone && !mirror::IsRead(call.request))
        Violate("mirror", "a clone writes");
    }
    Effects effects = {std::move(out.calls), std::move(out.events), out.next_deadline};
    if (out.failed.has_value() && leads()) cluster_->failure_ = out.failed;
    const bool proposes = out.sealed.has_value() || !out.chunks.empty();
    if (proposes && !dice_.Fault(FaultKind::kNetDrop, {1, 10})) {
      cluster_->site_->world->After(5 * kMillisecond, [this, out = std::move(out)] {
        if (!leads()) return;
        cluster_->Apply(out);
        // Loads are too short for crashes at random times.
        if (cluster_->loaded() || !dice_.Fault(FaultKind::kCrash, {1, 4}, 300)) return Step();
        Crash("after a chunk");
      });
    }
    return effects;
  }

  LoadingCluster* const cluster_;
  Dice dice_;
  mirror::Loader loader_;
  // What it knows of the cluster's.
  std::string cursor_;
  bool sealed_;
};

LoadingCluster::LoadingCluster(MirrorSite* site, std::string name, mirror::RecoveryTarget target,
                               bool clone)
    : site_(site), name_(std::move(name)), limits_(site->config->node.mirror.load_limits) {
  limits_.target = target;
  limits_.clone = clone;
  Elect();
}

LoadingCluster::~LoadingCluster() = default;

MirrorProcess& LoadingCluster::leader() { return *leaders_.back(); }

void LoadingCluster::Elect() {
  if (!leaders_.empty()) leader().Depose();
  if (!cursor_.empty()) site_->probes->Hit(Probe::kRecoveriesResumed);
  leaders_.push_back(std::make_unique<Leader>(this));
}

void LoadingCluster::Apply(const mirror::LoadOutput& proposals) {
  if (!sealed_.has_value()) sealed_ = proposals.sealed;
  for (const mirror::Chunk& chunk : proposals.chunks) {
    if (chunk.from != cursor_) continue;
    cursor_ = chunk.to;
    for (const auto& [key, value] : chunk.rows) {
      if (value.has_value()) {
        rows_[key] = *value;
      } else {
        rows_.erase(key);
      }
    }
  }
}

}  // namespace jfs::sim
