#include "core/mirror/bucket/bucket_keeper.h"

#include <variant>

#include "core/base/check.h"
#include "core/base/concat.h"

namespace jfs::mirror {

BucketKeeper::BucketKeeper(const UploadLimits& limits, const Writer& writer, PlantedBugs bugs,
                           UploadIo* io)
    : limits_(limits),
      name_(Concat(writer.cluster, "_", writer.term)),
      bugs_(bugs),
      io_(io),
      ledger_({.deadline = limits.call_deadline}, limits.bucket.list_after) {
  CHECK(!writer.lease.has_value()) << "a bucket cannot be the log of a cluster";
}

void BucketKeeper::Probe(StoreProbe::Depth depth) { probe_.emplace(name_, depth, io_); }

// The slow part of the probe does not delay a failover. It follows while the writer appends.
void BucketKeeper::Prepare(uint64_t, bool may_create) {
  io_->AbandonCalls();
  Probe(may_create ? StoreProbe::Depth::kRace : StoreProbe::Depth::kQuick);
  next_probe_ = io_->now() + (may_create ? limits_.bucket.probe_interval : 0);
}

std::optional<Keeper::Prepared> BucketKeeper::AdvancePreparation() {
  const std::optional<StoreProbe::Verdict> verdict = probe_->Advance();
  if (!verdict.has_value()) return std::nullopt;
  probe_.reset();
  switch (verdict->kind) {
    case StoreProbe::Verdict::Kind::kFit:
      io_->status().unfit.clear();
      return Prepared{};
    case StoreProbe::Verdict::Kind::kLostRace:
      return Prepared{Prepared::Kind::kRefused, verdict->problem};
    case StoreProbe::Verdict::Kind::kUnfit:
      io_->status().unfit = verdict->problem;
      break;
    case StoreProbe::Verdict::Kind::kFailed:
      break;
  }
  return Prepared{Prepared::Kind::kFailed, verdict->problem};
}

void BucketKeeper::AdvanceProbe() {
  if (!probe_.has_value()) {
    if (io_->Due(next_probe_)) Probe(StoreProbe::Depth::kOvertake);
    return;
  }
  const std::optional<Prepared> probed = AdvancePreparation();
  if (!probed.has_value()) return;
  if (probed->kind == Prepared::Kind::kRefused)
    return io_->Refuse(probed->problem, Event::Severity::kError);
  const bool fit = probed->kind == Prepared::Kind::kReady;
  if (fit) {
    io_->Succeeded();
  } else {
    io_->Failed("cannot check namespace.mirror.uri", probed->problem);
  }
  next_probe_ = io_->now() + (fit ? limits_.bucket.probe_interval : limits_.retry_longest);
  // The journal writer may go on now.
  io_->WakeAt(io_->now() + 1);
}

void BucketKeeper::Start(const Fence&) {
  if (probe_.has_value()) next_probe_ = io_->now();
  probe_.reset();
  checkpointer_.emplace(limits_, io_);
  retention_.emplace(limits_, bugs_, io_);
  sweeper_.emplace(limits_, io_);
}

// Floor and sweep go with the next heartbeat.
Keeper::Wishes BucketKeeper::wishes(const Fence& fence) const {
  return {.wait = !io_->status().unfit.empty(), .news = checkpointer_->HasNews(fence)};
}

void BucketKeeper::Record(const Fence& fence, Fence* next) const {
  checkpointer_->Record(fence, next);
  retention_->Record(next);
  sweeper_->Record(next);
}

void BucketKeeper::Advance(const Fence& fence, bool) {
  AdvanceProbe();
  if (io_->stopped() || !io_->status().unfit.empty()) return;
  checkpointer_->Advance(fence);
  retention_->Advance(fence);
  sweeper_->Advance(fence, checkpointer_->manifest());
}

void BucketKeeper::OnCommitted(const Fence& fence, const Commit& commit) {
  checkpointer_->OnCommitted(fence, commit.run);
}

void BucketKeeper::OnResponse(const Fence& fence, const PendingCall& call,
                              const StoreOutcome& outcome) {
  const auto& object = std::get<ObjectOutcome>(outcome);
  switch (call.purpose) {
    case CallPurpose::kPrepare:
      return probe_->OnResponse(call, object);
    case CallPurpose::kCheckpoint:
      return checkpointer_->OnResponse(fence, call, object);
    case CallPurpose::kRaiseFloor:
      return retention_->OnResponse(fence, object);
    case CallPurpose::kSweep:
      if (const std::string loss = sweeper_->OnResponse(object); !loss.empty())
        checkpointer_->Rebuild(loss);
      return;
    default:
      CHECK(false) << "no part has made such a call";
  }
}

}  // namespace jfs::mirror
