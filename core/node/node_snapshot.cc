#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/node/node_impl.h"

namespace jfs::node {
namespace {

constexpr char kTooOld[] = "it ends before what this master had applied";

}  // namespace

void Node::Impl::BeginSnapshot(NodeId to) {
  if (phase_ != Phase::kRunning) {
    // There is no state to send. Raft will ask again, or hand leadership over.
    StepRaft(raft::SnapshotSent{.to = to});
    return;
  }
  // Raft asks again during a transfer if the follower came back with another disk. What the old
  // disk had is lost, so the old transfer ends here. Raft must not hear of this: it would take it
  // for the end of the new transfer.
  for (size_t i = 0; i < senders_.size();) {
    if (senders_[i]->to() != to) {
      ++i;
      continue;
    }
    senders_[i]->Abandon("the follower came back with another disk");
    senders_[i]->Finish(&out_);
    senders_.erase(senders_.begin() + static_cast<ptrdiff_t>(i));
  }
  const SnapshotTransferOptions options{
      .chunk_bytes = config_.snapshot_chunk_bytes,
      .chunks_in_flight = config_.snapshot_chunks_in_flight,
      .retry = config_.snapshot_retry,
      .timeout = config_.snapshot_timeout,
  };
  ++last_transfer_;
  Say(Event::Severity::kInfo,
      absl::StrCat("master ", to.value,
                   " has lost its state, or needs entries that are no longer in the log",
                   ": sending it a snapshot (transfer ", last_transfer_, ")"));
  senders_.push_back(std::make_unique<SnapshotSender>(options, to, raft_->status().term,
                                                      last_transfer_, &job_tokens_));
  senders_.back()->Start(now_, &out_);
}

SnapshotSender* Node::Impl::FindSender(uint64_t transfer, NodeId to) {
  for (auto& sender : senders_) {
    if (sender->transfer() == transfer && sender->to() == to) return sender.get();
  }
  return nullptr;
}

void Node::Impl::SweepSenders() {
  for (auto& sender : senders_) sender->Tick(now_, &out_);
  for (size_t i = 0; i < senders_.size();) {
    if (!senders_[i]->over().has_value()) {
      ++i;
      continue;
    }
    const std::unique_ptr<SnapshotSender> ended = std::move(senders_[i]);
    senders_.erase(senders_.begin() + static_cast<ptrdiff_t>(i));
    const raft::SnapshotSent over = *ended->over();
    ended->Finish(&out_);
    if (over.ok) ++snapshots_sent_;
    Say(over.ok ? Event::Severity::kInfo : Event::Severity::kWarning,
        absl::StrCat("snapshot for master ", over.to.value,
                     over.ok ? absl::StrCat(" installed at index ", over.at.index.value)
                             : absl::StrCat(" given up: ", ended->reason())));
    if (over.ok || !config_.bugs.Has(PlantedBug::kR33SnapshotFailureUntold)) StepRaft(over);
  }
}

bool Node::Impl::Helps(raft::EntryId at) const {
  // What Raft was told to be applied may no longer be in memory. So a new state must include it.
  if (phase_ == Phase::kStateLost) return at.index >= raft_->status().applied;
  return at.index > applied_.index;
}

void Node::Impl::OnSnapshotOffer(NodeId from, const SnapshotOffer& offer) {
  if (phase_ == Phase::kInstalling) {
    // Without an answer, the sender would give up and start with a newer snapshot. An offer of
    // another snapshot is ignored, and will be repeated.
    receiver_.OnRepeatedOffer(from, offer, &out_);
    return;
  }
  // Raft must know the snapshot's term first. Otherwise the state would have a later term than
  // Raft.
  if (raft_->status().term < offer.at.term) return;
  if (!Helps(offer.at)) {
    const bool whole = phase_ == Phase::kRunning;
    SendToPeer(from, SnapshotDone{offer.transfer, whole, applied_, kTooOld}, &out_);
    return;
  }
  receiver_.OnOffer(from, offer, &out_);
}

void Node::Impl::MaybeInstall() {
  if ((phase_ != Phase::kRunning && phase_ != Phase::kStateLost) || !receiver_.complete()) return;
  if (!Helps(receiver_.at())) {
    receiver_.Finish(phase_ == Phase::kRunning, applied_, kTooOld, &out_);
    return;
  }
  Say(Event::Severity::kInfo,
      absl::StrCat("installing a snapshot at index ", receiver_.at().index.value));
  phase_ = Phase::kInstalling;
  if (!config_.bugs.Has(PlantedBug::kR34MemoryOutlivesSnapshot)) namespace_.reset();
  // A flush of the old state proves nothing about the new one.
  flush_job_.reset();
  install_job_ = job_tokens_.Next();
  out_.jobs.push_back(InstallStaged{*install_job_});
}

void Node::Impl::OnStagedInstalled(const StagedInstalled& installed) {
  if (install_job_ != installed.token) return;
  install_job_.reset();
  phase_ = state_damage_.empty() ? Phase::kRunning : Phase::kStateLost;
  if (!installed.status.ok() && installed.store != nullptr) {
    Fail(installed.status);
    return;
  }
  if (!installed.status.ok()) {
    receiver_.Finish(false, applied_, std::string(installed.status.message()), &out_);
    // The old state is unchanged.
    if (phase_ == Phase::kStateLost) return;
    std::optional<AppliedRow> row;
    if (absl::Status status = ReadState(&row); !status.ok()) OnStateFailure(std::move(status));
    return;
  }
  CHECK(installed.store != nullptr);
  store_ = installed.store;
  const raft::EntryId expected = receiver_.at();
  phase_ = Phase::kRunning;
  std::optional<AppliedRow> row;
  absl::Status status = ReadState(&row);
  if (status.ok() && (!row.has_value() || row->at != expected)) {
    status = absl::DataLossError(absl::StrCat("the installed snapshot does not end at log index ",
                                              expected.index.value, ", as the leader announced"));
  }
  if (!status.ok()) {
    receiver_.Finish(false, {}, std::string(status.message()), &out_);
    OnStateFailure(std::move(status));
    return;
  }
  applied_row_ = *row;
  applied_ = applied_row_.at;
  state_durable_ = applied_;
  durable_cluster_ = applied_row_.membership.cluster;
  commit_end_ = std::max(commit_end_, applied_.index + 1);
  if (!state_damage_.empty()) {
    Say(Event::Severity::kInfo, "this master has a state again");
    state_damage_.clear();
    give_up_at_ = kNever;
  }
  if (status = CheckNamespace(); !status.ok()) {
    Fail(std::move(status));
    return;
  }
  ++snapshots_installed_;
  calls_.OnInstalled(applied_, &out_);
  StepRaft(raft::SnapshotInstalled{applied_, applied_row_.membership});
  if (phase_ == Phase::kStopped) return;
  log_bytes_at_flush_ = log_->bytes_kept();
  receiver_.Finish(true, applied_, "", &out_);
}

}  // namespace jfs::node
