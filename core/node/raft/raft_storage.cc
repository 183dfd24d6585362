#include "core/node/raft/raft_storage.h"

#include <utility>

#include "core/base/check.h"
#include "core/node/startup/log_conversion.h"
#include "core/raft/codec.h"

namespace jfs::node {

RaftStorage::RaftStorage(const Config& config, log::Recovery* recovery,
                         const raft::Recovered& begin)
    : config_(config),
      incarnation_(recovery->recovered().identity.incarnation),
      corruption_(recovery->recovered().corruption),
      reset_repairs_(recovery->recovered().corrupt && !begin.corrupt &&
                     !begin.hard_state.recovering && !begin.state_lost),
      awaits_repair_(recovery->recovered().corrupt && !reset_repairs_),
      initial_hard_state_(raft::EncodeHardState(begin.hard_state)),
      log_(recovery->TakeLog()) {}

RaftStorage::Completions RaftStorage::Persist(Micros now, const raft::Persist& order, Output* out) {
  log::Batch batch;
  if (order.hard_state.has_value()) {
    batch.hard_state = raft::EncodeHardState(*order.hard_state);
    // Raft clears `recovering` only after everything that this disk had acknowledged is on it
    // again.
    batch.corruption_repaired = awaits_repair_ && !order.hard_state->recovering;
    if (batch.corruption_repaired) awaits_repair_ = false;
  }
  if (order.reset_to.has_value()) {
    batch.reset_to = log::EntryId{order.reset_to->index.value, order.reset_to->term.value};
  }
  if (order.truncate_from.has_value()) batch.truncate_from = order.truncate_from->value;
  batch.entries.reserve(order.entries.size());
  for (const raft::Entry& entry : order.entries) batch.entries.push_back(ToLog(entry));

  raft::Durable durable{.token = order.token};
  if (!order.entries.empty()) {
    durable.term = order.entries.back().term;
    durable.last = order.entries.back().index;
  }
  entries_persisted_ += order.entries.size();
  ++batches_;
  last_append_ = now;
  return Append(std::move(batch), durable, out);
}

RaftStorage::Completions RaftStorage::Reset(raft::EntryId base, Output* out) {
  return Append({.hard_state = initial_hard_state_,
                 .reset_to = log::EntryId{base.index.value, base.term.value},
                 .corruption_repaired = reset_repairs_},
                std::nullopt, out);
}

RaftStorage::Completions RaftStorage::Append(log::Batch batch, std::optional<raft::Durable> durable,
                                             Output* out) {
  batch.token = ++last_token_;
  pending_.push_back({batch.token, durable});
  return Translate(log_->Append(std::move(batch)), out);
}

RaftStorage::Completions RaftStorage::Read(const raft::ReadLog& order, Output* out) {
  return Translate(log_->ReadEntries(order.for_follower.value, order.range.first.value,
                                     order.range.end.value, order.max_bytes),
                   out);
}

RaftStorage::Completions RaftStorage::Compact(raft::EntryId through, Output* out) {
  return Translate(log_->Compact({through.index.value, through.term.value}), out);
}

RaftStorage::Completions RaftStorage::OnDiskDone(const log::DiskCompletion& completion,
                                                 Output* out) {
  return Translate(log_->Complete(completion), out);
}

RaftStorage::Completions RaftStorage::WriteWatermark(Micros now, Output* out) {
  last_append_ = now;
  return Translate(log_->Idle(), out);
}

Micros RaftStorage::watermark_due() const {
  return log_->watermark_behind() ? last_append_ + config_.idle_watermark_delay : kNever;
}

RaftStorage::Completions RaftStorage::Translate(log::LogOutput output, Output* out) {
  for (log::DiskRequest& request : output.requests) out->disk.push_back(std::move(request));
  Completions done{.error = std::move(output.error)};
  for (const uint64_t token : output.durable) {
    CHECK(!pending_.empty()) << "the log reports a batch as durable that it never got";
    CHECK_EQ(pending_.front().token, token) << "batches became durable out of order";
    if (const auto& durable = pending_.front().durable) done.durable.push_back(*durable);
    pending_.pop_front();
  }
  for (log::LogOutput::ReadDone& read : output.reads) {
    if (absl::IsDataLoss(read.status)) {
      // These entries were good when they were written, so this disk can no longer be trusted.
      done.error = std::move(read.status);
      break;
    }
    raft::LogRead& result = done.reads.emplace_back();
    result.for_follower = NodeId(read.token);
    if (!read.status.ok()) continue;
    for (const log::LogEntry& entry : read.entries) result.entries.push_back(FromLog(entry));
  }
  return done;
}

std::vector<raft::Message> RaftStorage::Hold(raft::PersistToken after,
                                             std::vector<raft::Message> messages) {
  held_.push_back({after, std::move(messages)});
  return Release(released_);
}

std::vector<raft::Message> RaftStorage::Release(raft::PersistToken durable) {
  released_ = durable;
  std::vector<raft::Message> free;
  for (; !held_.empty() && held_.front().after <= durable; held_.pop_front()) {
    for (raft::Message& message : held_.front().messages) free.push_back(std::move(message));
  }
  return free;
}

LogUsage RaftStorage::usage() const {
  return {log_->bytes_kept(), raft::LogIndex(log_->LastIndexBeyond(config_.max_log_bytes))};
}

void RaftStorage::ReadStatus(NodeStatus* status) const {
  status->incarnation = incarnation_;
  status->corruption = corruption_;
  status->log_bytes = log_->bytes_kept();
  status->entries_persisted = entries_persisted_;
  status->log_batches = batches_;
  status->batches_not_durable = pending_.size();
}

}  // namespace jfs::node
