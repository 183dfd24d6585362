#include "sim/mirror_tier/writing_cluster.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/base/random.h"
#include "sim/mirror_store/slot_oracles.h"
#include "sim/mirror_tier/retry_oracle.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

class WritingCluster::Leader final : public MirrorProcess {
 public:
  Leader(WritingCluster* cluster, const mirror::UploadLimits& limits)
      : MirrorProcess(cluster->site_, cluster,
                      Concat(cluster->writer_.cluster, "-", cluster->writer_.term)),
        cluster_(cluster),
        writer_(cluster->writer_),
        uploader_(cluster->site_->config->node.mirror.destination(), limits, cluster->writer_,
                  cluster->site_->config->options.bugs),
        retries_(limits.retry_first) {
    CatchUp();
  }

  mirror::UploadStatus status() const { return uploader_.status(); }

 private:
  void CatchUp() {
    entries_ = cluster_->history_.entries().size();
    trimmed_ = cluster_->trimmed_;
  }

  Effects StepMachine(Micros now, std::span<const mirror::CallEnded> ended) override {
    if (leads()) CatchUp();
    OutboxReader reader(cluster_->history_, entries_, trimmed_);
    const mirror::OutboxEnd end = writer_.claim_only ? mirror::OutboxEnd() : reader.end();
    mirror::UploadOutput out = uploader_.Step(now, cluster_->site_->wall(), end, &reader, ended);
    retries_.AfterStep(now, ended, out.calls, status());
    if (!out.fatal.ok()) Violate("stopped", Concat(name(), ": ", out.fatal.ToString()));
    const MirrorBucket* const bucket = cluster_->site_->service->bucket();
    if (bucket != nullptr && !cluster_->site_->corrupt && !writer_.claim_only)
      CheckCounted(*bucket, writer_, status().revision);
    if (out.progress.has_value()) SeeProgress(*out.progress);
    if (leads() && out.admitted && writer_.claim_only) {
      if (status().phase != mirror::UploadPhase::kDone)
        Violate("mirror", "a cluster without a mirror goes on after its claim");
      // The first leader crashes before the cluster has committed the claim.
      writer_.term == 1 ? Crash("after its claim") : Kill();
    } else if (leads() && out.admitted) {
      cluster_->admitted_ = true;
      cluster_->writer_.claim.reset();
    }
    if (leads() && cluster_->writer_.backfill.has_value()) {
      const mirror::UploadStatus now_known = status();
      const bool filled = now_known.phase == mirror::UploadPhase::kRunning && now_known.complete;
      if (filled) cluster_->writer_.backfill.reset();
    }
    return {std::move(out.calls), std::move(out.events), out.next_deadline};
  }

  void SeeProgress(uint64_t sequence) {
    if (leads()) cluster_->trimmed_ = std::max(cluster_->trimmed_, sequence);
    if (status().complete) cluster_->promised_ = std::max(cluster_->promised_, sequence);
  }

  WritingCluster* const cluster_;
  const mirror::Writer writer_;
  mirror::Uploader uploader_;
  RetryOracle retries_;
  // What it knows of the cluster's.
  size_t entries_ = 0;
  uint64_t trimmed_ = 0;
};

WritingCluster::WritingCluster(MirrorSite* site, mirror::Writer writer, OutboxHistory history)
    : site_(site),
      writer_(std::move(writer)),
      history_(std::move(history)),
      trimmed_(writer_.claim.has_value() ? writer_.claim->last : 0) {
  Elect();
}

WritingCluster::~WritingCluster() = default;

MirrorProcess& WritingCluster::leader() { return *leaders_.back(); }

mirror::UploadStatus WritingCluster::status() const { return leaders_.back()->status(); }

void WritingCluster::Elect() {
  if (!leaders_.empty()) leader().Depose();
  ++writer_.term;
  Start();
}

void WritingCluster::Start() {
  // Masters may cut runs in different ways.
  mirror::UploadLimits limits = site_->config->node.mirror.upload_limits;
  Random random(site_->world->Draw(Stream::kNodeSeed, DecisionKey::Of(writer_.term)));
  limits.run_bytes = random.Between(limits.run_bytes / 4, limits.run_bytes);
  limits.part_bytes = random.Between(limits.part_bytes / 2, limits.part_bytes);
  if (random.Chance(1, 4)) limits.part_bytes = mirror::UploadLimits().part_bytes;
  leaders_.push_back(std::make_unique<Leader>(this, limits));
}

void WritingCluster::Write(uint64_t seed) {
  if (!admitted_ || !leader().leads()) return;
  history_.Reseed(seed);
  if (site_->service->bucket() != nullptr) history_.set_wall(site_->wall());
  history_.Grow(1 + seed % 4);
  if (site_->world->tracing()) {
    std::string text = Concat("commits sequence ", history_.last(), ":");
    for (const outbox::RowChange& change : history_.entries().back().row.changes) {
      text += Concat(change.after ? " +" : " -", change.key.substr(change.key.rfind('e')));
    }
    site_->world->Trace(leader().name(), text, Timeline::Kind::kCall);
  }
  leader().Step();
}

void WritingCluster::BeginBackfill(std::string replaces) {
  if ((!admitted_ && replaces.empty()) || writer_.claim.has_value() || !leader().leads()) return;
  site_->probes->Hit(Probe::kBackfills);
  site_->world->Trace(leader().name(), "begins a backfill", Timeline::Kind::kCall);
  writer_.backfill = {history_.BeginBackfill(), std::move(replaces)};
  trimmed_ = writer_.backfill->begins - 1;
  // The leader goes on with a new uploader. Requests of the old one may still arrive.
  leader().Kill();
  Start();
}

bool WritingCluster::IsSynced() const {
  if (trimmed_ != history_.last() || writer_.backfill.has_value()) return false;
  const mirror::UploadStatus now = status();
  return now.phase == mirror::UploadPhase::kRunning && !now.corrupt_since.has_value() &&
         (site_->service->bucket() != nullptr || now.applied == history_.last());
}

}  // namespace jfs::sim
