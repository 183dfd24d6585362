#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/overload.h"
#include "core/kv/overlay.h"
#include "core/node/node_impl.h"
#include "core/node/startup.h"

namespace jfs::node {
namespace {

// Changes that the mirror may lack while disks are low and rows of deleted trees are removed.
constexpr uint64_t kMostUnmirrored = 10'000;
// The same in bytes, if the journal is the log. Until it has them, the changes are in memory.
constexpr uint64_t kMostHeldBytes = 16 << 20;

}  // namespace

// Applies committed entries in one batch with one write. The batch is limited, so that a follower
// that catches up still handles heartbeats. The applied row is in the same batch as the changes.
void Node::Impl::ApplyCommitted() {
  if (applied_.index + 1 >= commit_end_) return;
  struct Answer {
    raft::EntryId at;
    std::vector<ns::Reply> replies;
  };
  std::vector<Answer> answers;
  apply_batch_.Clear();
  const kv::Overlay view(store_, &apply_batch_);
  uint32_t left = config_.apply_entries_per_step;
  uint64_t commands = 0;
  uint64_t bytes = 0;
  while (left > 0 && commands < config_.apply_commands_per_step &&
         bytes < config_.apply_bytes_per_step &&
         apply_batch_.bytes() < config_.apply_row_bytes_per_step &&
         applied_.index + 1 < commit_end_) {
    --left;
    const raft::Entry* entry = raft_->entry(applied_.index + 1);
    CHECK(entry != nullptr) << "committed entry " << (applied_.index + 1) << " is not in memory";
    const raft::EntryId at{entry->index, entry->term};
    bytes += entry->payload.size();
    if (entry->kind == raft::EntryKind::kCommand) {
      std::vector<ns::Reply> replies;
      const absl::Status status = namespace_->Apply(view, entry->index.value, entry->payload.view(),
                                                    &apply_batch_, &replies);
      if (!status.ok()) {
        OnStateFailure(absl::Status(
            status.code(), absl::StrCat("cannot apply log entry ", at.index.value, " of term ",
                                        at.term.value, ": ", status.message())));
        return;
      }
      commands += replies.size();
      commands_applied_ += replies.size();
      answers.push_back(Answer{at, std::move(replies)});
    }
    applied_ = at;
  }
  applied_row_.at = applied_;
  if (!config_.bugs.Has(PlantedBug::kR37OldMembersInState) || !applied_row_.membership.formed() ||
      applied_row_.membership.cluster == raft_->membership().cluster) {
    applied_row_.membership = raft_->membership();
  }
  apply_batch_.Put(kAppliedKey, EncodeAppliedRow(applied_row_));
  if (absl::Status status = store_->Write(apply_batch_); !status.ok()) {
    OnStateFailure(absl::Status(
        status.code(), absl::StrCat("cannot write to the state store: ", status.message())));
    return;
  }
  // The log may have brought a decision about the mirror, or a new name, that an old state did not
  // know. So the checks at the start are not enough.
  CheckNames();
  if (absl::Status status = CheckMirror(); !status.ok()) {
    Fail(std::move(status));
    return;
  }
  for (Answer& answer : answers) calls_.OnApplied(answer.at, std::move(answer.replies), &out_);
  StepRaft(raft::Applied{applied_.index});
}

uint64_t RowsOf(const ns::Reply& reply) {
  const auto blocks = [](const std::vector<ns::BlockLocations>& locations) {
    uint64_t rows = 0;
    for (const ns::BlockLocations& one : locations) rows += one.blocks.size();
    return rows;
  };
  return 1 +
         std::visit(Overload{
                        [&](const ns::Listing& listing) -> uint64_t {
                          return listing.entries.size() + blocks(listing.locations);
                        },
                        [](const ns::BlockLocations& one) -> uint64_t { return one.blocks.size(); },
                        [](const ns::OpenFileList& list) -> uint64_t { return list.files.size(); },
                        [](const auto&) -> uint64_t { return 0; },
                    },
                    reply.value);
}

bool Node::Impl::ReadsReady() const {
  return !ready_reads_.empty() && ready_reads_.begin()->first <= applied_.index;
}

void Node::Impl::ServeReads() {
  // After a failure to apply entries, memory is ahead of the store.
  if (phase_ != Phase::kRunning) return;
  uint64_t rows = 0;
  while (ReadsReady() && rows < config_.read_rows_per_step) {
    const WaitingRead read = std::move(ready_reads_.begin()->second);
    ready_reads_.erase(ready_reads_.begin());
    ClientReply reply{.call = read.call, .at = applied_, .by_lease = read.by_lease};
    if (!read.renew.empty()) {
      // This tells nothing of the tree. But if the journal is the log, a release of these leases
      // may still be on its way there, and must not come after the answer.
      if (config_.mirror.wait && !config_.mirror.whole()) mirror_wait_.Exempt(read.call);
      for (const std::string& holder : read.renew) {
        if (!LeasesOfTerm().Renew(holder, now_)) reply.outcome = ClientReply::Outcome::kNotReady;
      }
      reply.reply.position = namespace_->position();
    } else if (InRecovery() && namespace_->recovery().state == ns::RecoveryState::kNone) {
      // The namespace does not know about the recovery until its start is replicated.
      reply.reply.code = ns::Code::kRecoveryLoading;
      reply.reply.arguments = {"0"};
      reply.reply.position = namespace_->position();
    } else if (!InRecovery() && (read.request.ns == 0 || !namespace_->has_namespaces())) {
      reply.outcome = ClientReply::Outcome::kNotReady;
    } else {
      if (absl::Status status = namespace_->Read(*store_, read.request, &reply.reply);
          !status.ok()) {
        RefuseRead(read);
        OnStateFailure(
            absl::Status(status.code(), absl::StrCat("cannot read the state: ", status.message())));
        return;
      }
      ++leader_reads_;
      NoteAccess(read.request, reply.reply);
    }
    rows += RowsOf(reply.reply);
    out_.replies.push_back(std::move(reply));
  }
}

void Node::Impl::ProposeWaiting() {
  if (!calls_.waiting() || phase_ == Phase::kStopped) return;
  const raft::RoleSummary raft = raft_->role_summary();
  if (raft.role != raft::Role::kLeader) {
    calls_.RefuseWaiting(ClientReply::Outcome::kNotLeader, raft.leader, &out_);
    return;
  }
  while (calls_.waiting()) {
    // Each proposal is a step of Raft, and can change this.
    const bool disks_low = raft_->role_summary().disks_low;
    if (disks_low && config_.bugs.Has(PlantedBug::kN28DeletionsRefused)) {
      calls_.RefuseWaiting(ClientReply::Outcome::kDiskLow, raft.leader, &out_);
    }
    if (disks_low) calls_.RefuseWithoutRoom(&out_);
    if (!calls_.waiting()) return;
    // Log time: the whole milliseconds since the previous batch. The remainder counts for the next
    // one.
    uint64_t elapsed_millis = 0;
    if (stamped_term_ == raft.term) {
      elapsed_millis = (now_ - last_stamp_) / kMillisecond;
      last_stamp_ = last_stamp_ + elapsed_millis * kMillisecond;
    } else {
      stamped_term_ = raft.term;
      last_stamp_ = now_;
    }
    Calls::Proposal proposal = calls_.NextProposal(wall_, elapsed_millis);
    StepRaft(raft::Proposed{
        .id = proposal.id, .commands = {std::move(proposal.payload)}, .makes_room = disks_low});
  }
}

// Proposes the leader's own commands. REQUIRES of the state: all entries of earlier terms are
// applied; otherwise nothing is proposed.
void Node::Impl::ProposeLeaderCommands() {
  if (phase_ != Phase::kRunning) return;
  const raft::RoleSummary raft = raft_->role_summary();
  if (raft.role != raft::Role::kLeader || !raft.ready) return;
  // An applied entry of this term shows that all earlier terms are applied. Do not wait for all
  // committed entries: under load some are always waiting, and this work must go on.
  if (applied_.term != raft.term) return;
  // The first change gives the tree its first time.
  if (!namespace_->has_namespaces() && !TimeIsConfirmed()) return;

  // The limits are those of the cluster, not of one master. They are set once, before the first
  // namespace is made or recovered.
  const bool limits_open = !namespace_->has_namespaces() &&
                           namespace_->recovery().state == ns::RecoveryState::kNone &&
                           !(namespace_->limits() == config_.limits);
  if (limits_open) {
    if (limits_asked_.MayAsk(raft.term, now_)) calls_.AddInternal(config_.limits);
    return;
  }
  if (!StepMirror(raft)) return;
  std::vector<std::string> missing;
  for (const std::string& name : config_.namespaces) {
    if (!namespace_->FindNamespace(name).has_value()) missing.push_back(name);
  }
  if (!missing.empty()) {
    if (absl::Status status = CheckNamespaceNames(*namespace_, config_.namespaces); !status.ok()) {
      Fail(std::move(status));
      return;
    }
    if (namespaces_asked_.MayAsk(raft.term, now_)) {
      for (std::string& name : missing) calls_.AddInternal(ns::CreateNamespace{std::move(name)});
    }
  }
  if (namespace_->anything_can_expire() && now_ >= last_stamp_ + config_.advance_interval) {
    calls_.AddInternal(ns::Advance{});
  }
  ReleaseDueLeases();
  if (namespace_->deletes_pending() && now_ >= FinishDeletesDue()) {
    last_finish_deletes_ = now_;
    finish_deletes_at_ = applied_.index;
    // Each row that goes leaves one for the mirror. These must not pile up where room is short.
    const ns::Namespace::MirrorStatus mirror = namespace_->mirror();
    const bool disks_crowded =
        raft.disks_low && mirror.record.recording() &&
        namespace_->position().sequence() > mirror.record.mirrored + kMostUnmirrored;
    const bool memory_crowded = mirror.record.whole && mirror.outbox_bytes > kMostHeldBytes &&
                                mirror_.recoverable(*namespace_) < mirror.record.last;
    if (disks_crowded || memory_crowded) return;
    calls_.AddInternal(ns::FinishDeletes{config_.finish_deletes_rows});
  }
}

// If nothing was applied since the last proposal, that one is under way or was refused. Then wait
// longer before proposing again.
Micros Node::Impl::FinishDeletesDue() const {
  const bool news = applied_.index > finish_deletes_at_;
  return last_finish_deletes_ + (news ? config_.finish_deletes_interval : kSecond);
}

void Node::Impl::MaybeFlush() {
  // The log deletes segments some time after the flush that made them unnecessary.
  log_bytes_at_flush_ = std::min(log_bytes_at_flush_, log_->bytes_kept());
  if (phase_ != Phase::kRunning || flush_job_.has_value()) return;
  const raft::LogIndex excess(log_->LastIndexBeyond(config_.max_log_bytes));
  const bool log_is_long =
      log_->bytes_kept() >= log_bytes_at_flush_ + config_.flush_after_log_bytes ||
      (excess_at_flush_ < excess && excess <= applied_.index);
  // If this master loses its log, its state says to which cluster it belongs. Were that an earlier
  // one, the other masters would refuse it for ever.
  const bool other_cluster = applied_row_.membership.cluster != durable_cluster_;
  if (!other_cluster && (!log_is_long || state_durable_ == applied_)) return;
  flushed_cluster_ = applied_row_.membership.cluster;
  flush_job_ = job_tokens_.Next();
  out_.jobs.emplace_back(std::in_place_type<FlushState>, FlushState{*flush_job_});
}

void Node::Impl::OnStateFlushed(const StateFlushed& flushed) {
  if (flush_job_ != flushed.token) return;
  flush_job_.reset();
  if (!flushed.status.ok()) {
    OnStateFailure(
        absl::Status(flushed.status.code(),
                     absl::StrCat("cannot make the state durable: ", flushed.status.message())));
    return;
  }
  CHECK_LE(flushed.persisted.index, applied_.index) << "more is persisted than was written";
  durable_cluster_ = flushed_cluster_;
  if (flushed.persisted.index > state_durable_.index) {
    state_durable_ = flushed.persisted;
    if (config_.bugs.Has(PlantedBug::kR32FlushCoversLaterWrites)) state_durable_ = applied_;
    const raft::LogIndex excess(log_->LastIndexBeyond(config_.max_log_bytes));
    excess_at_flush_ = std::min(excess, state_durable_.index);
    StepRaft(raft::StateDurable{.through = state_durable_, .excess_through = excess});
  }
  log_bytes_at_flush_ = log_->bytes_kept();
}

}  // namespace jfs::node
