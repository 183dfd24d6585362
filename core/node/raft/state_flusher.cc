#include "core/node/raft/state_flusher.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"

namespace jfs::node {

void StateFlusher::Reset(const AppliedRow& durable) {
  durable_ = durable.at;
  durable_cluster_ = durable.membership.cluster;
}

void StateFlusher::MaybeFlush(const AppliedRow& written, LogUsage log, Output* out) {
  // The log deletes segments some time after the flush that made them unnecessary.
  baseline_bytes_ = std::min(baseline_bytes_, log.bytes);
  if (job_.has_value()) return;
  const bool log_is_long = log.bytes >= baseline_bytes_ + config_.flush_after_log_bytes ||
                           (excess_reported_ < log.excess && log.excess <= written.at.index);
  // If this master loses its log, its state says to which cluster it belongs. Were that an earlier
  // one, the other masters would reject it forever.
  const bool other_cluster = written.membership.cluster != durable_cluster_;
  const bool replayed = durable_.index < replay_end_ && replay_end_ <= written.at.index;
  if (!other_cluster && !replayed && (!log_is_long || durable_ == written.at)) return;
  flushing_cluster_ = written.membership.cluster;
  job_ = tokens_->Next();
  out->jobs.emplace_back(std::in_place_type<FlushState>, FlushState{*job_});
}

bool StateFlusher::Finish(JobToken token) {
  if (job_ != token) return false;
  job_.reset();
  return true;
}

std::optional<raft::StateDurable> StateFlusher::OnFlushed(raft::EntryId persisted,
                                                          raft::EntryId applied, LogUsage log) {
  CHECK_LE(persisted.index, applied.index) << "more is persisted than was written";
  durable_cluster_ = flushing_cluster_;
  if (persisted.index <= durable_.index) return std::nullopt;
  durable_ = config_.bugs.Has(PlantedBug::kR32FlushCoversLaterWrites) ? applied : persisted;
  excess_reported_ = std::min(log.excess, durable_.index);
  return raft::StateDurable{.through = durable_, .excess_through = log.excess};
}

}  // namespace jfs::node
