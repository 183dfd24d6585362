#include "core/node/raft/snapshot_manager.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

namespace jfs::node {
namespace {

constexpr char kTooOld[] = "it ends before what this master had applied";

}  // namespace

void SnapshotManager::Send(const StepContext& step, NodeId to) {
  // Raft asks again during a transfer if the follower came back with another disk, which has
  // nothing of the old transfer. Raft is not told that the old one ends, because it would take that
  // for the end of the new one.
  const auto old =
      std::ranges::find_if(senders_, [to](const auto& one) { return one->to() == to; });
  if (old != senders_.end()) {
    (*old)->Abandon("the follower came back with another disk");
    (*old)->Finish(step.out);
    senders_.erase(old);
  }
  const SnapshotTransferOptions options{
      .chunk_bytes = config_.snapshot_chunk_bytes,
      .chunks_in_flight = config_.snapshot_chunks_in_flight,
      .retry = config_.snapshot_retry,
      .timeout = config_.snapshot_timeout,
  };
  ++last_transfer_;
  step.out->events.push_back(
      {Event::Severity::kInfo,
       absl::StrCat("master ", to.value,
                    " has lost its state, or needs entries that are no longer in the log",
                    ": sending it a snapshot (transfer ", last_transfer_, ")")});
  senders_.push_back(
      std::make_unique<SnapshotSender>(options, to, step.raft.term, last_transfer_, tokens_));
  senders_.back()->Start(step.now, step.out);
}

SnapshotSender* SnapshotManager::FindSender(uint64_t transfer, NodeId to) {
  for (auto& sender : senders_) {
    if (sender->transfer() == transfer && sender->to() == to) return sender.get();
  }
  return nullptr;
}

void SnapshotManager::Handle(const StepContext& step, const CheckpointTaken& taken) {
  for (auto& sender : senders_) {
    if (sender->OnCheckpointTaken(step.now, taken, step.out)) break;
  }
}

void SnapshotManager::Handle(const StepContext& step, const CheckpointRead& read) {
  for (auto& sender : senders_) {
    if (sender->OnCheckpointRead(step.now, read, step.out)) break;
  }
}

void SnapshotManager::Handle(const StepContext& step, NodeId from, const SnapshotResume& resume) {
  if (auto* sender = FindSender(resume.transfer, from))
    sender->OnResume(step.now, resume, step.out);
}

void SnapshotManager::Handle(const StepContext& step, NodeId from, const SnapshotAck& ack) {
  if (auto* sender = FindSender(ack.transfer, from)) sender->OnAck(step.now, ack, step.out);
}

void SnapshotManager::Handle(const StepContext& /*step*/, NodeId from, const SnapshotDone& done) {
  if (auto* sender = FindSender(done.transfer, from)) sender->OnDone(done);
}

void SnapshotManager::AbortSending(const std::string& reason) {
  for (auto& sender : senders_) sender->Abandon(reason);
}

void SnapshotManager::Tick(Micros now, Output* out) {
  for (auto& sender : senders_) sender->Tick(now, out);
}

Micros SnapshotManager::next_deadline() const {
  Micros next = kNever;
  for (const auto& sender : senders_) next = std::min(next, sender->next_deadline());
  return next;
}

std::optional<raft::SnapshotSent> SnapshotManager::TakeEnded(Output* out) {
  const auto at =
      std::ranges::find_if(senders_, [](const auto& one) { return one->over().has_value(); });
  if (at == senders_.end()) return std::nullopt;
  const std::unique_ptr<SnapshotSender> ended = std::move(*at);
  senders_.erase(at);
  const raft::SnapshotSent result = *ended->over();
  ended->Finish(out);
  if (result.ok) ++sent_;
  out->events.push_back(
      {result.ok ? Event::Severity::kInfo : Event::Severity::kWarning,
       absl::StrCat("snapshot for master ", result.to.value,
                    result.ok ? absl::StrCat(" installed at index ", result.at.index.value)
                              : absl::StrCat(" given up: ", ended->reason()))});
  return result;
}

void SnapshotManager::OnOffer(const StepContext& step, NodeId from, const SnapshotOffer& offer,
                              LocalState local) {
  if (step.phase == Phase::kInstalling) {
    // Without a reply, the sender would time out and start with a newer snapshot. An offer of
    // another snapshot is ignored, and will be repeated.
    receiver_.OnRepeatedOffer(from, offer, step.out);
    return;
  }
  // Raft must learn the snapshot's term first, or the state would have a later term than Raft.
  if (step.raft.term < offer.at.term) return;
  if (offer.at.index >= local.needed) return receiver_.OnOffer(from, offer, step.out);
  SendToPeer(from, SnapshotDone{offer.transfer, step.running(), local.applied, kTooOld}, step.out);
}

void SnapshotManager::Handle(const StepContext& step, NodeId from, const SnapshotChunk& chunk) {
  receiver_.OnChunk(from, chunk, step.out);
}

void SnapshotManager::Handle(const StepContext& step, const StagingPrepared& prepared) {
  receiver_.OnStagingPrepared(prepared, step.out);
}

void SnapshotManager::Handle(const StepContext& step, const StagedWritten& written) {
  receiver_.OnStagedWritten(written, step.out);
}

bool SnapshotManager::Install(const StepContext& step, LocalState local) {
  if (receiver_.at().index < local.needed) {
    receiver_.Finish(step.running(), local.applied, kTooOld, step.out);
    return false;
  }
  step.out->events.push_back(
      {Event::Severity::kInfo,
       absl::StrCat("installing a snapshot at index ", receiver_.at().index.value)});
  install_job_ = tokens_->Next();
  step.out->jobs.push_back(InstallStaged{*install_job_});
  return true;
}

std::optional<raft::EntryId> SnapshotManager::FinishInstall(JobToken token) {
  if (install_job_ != token) return std::nullopt;
  install_job_.reset();
  return receiver_.at();
}

void SnapshotManager::ReportInstall(const absl::Status& result, raft::EntryId applied,
                                    Output* out) {
  if (result.ok()) ++installed_;
  receiver_.Finish(result.ok(), applied, std::string(result.message()), out);
}

}  // namespace jfs::node
