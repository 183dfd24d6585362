#include "core/node/raft/subtree_checker.h"

#include <utility>

#include "core/base/status_macros.h"

namespace jfs::node {

void SubtreeChecker::Add(const StepContext& step, std::variant<ClientCommand, Read> call,
                         ns::SubtreeCheck check) {
  Job job = {std::move(call), std::move(check), step.raft.term};
  const std::string queue = QueueOf(job);
  if (waiting_.CountOf(queue) >= kMaxWaitingPerUser)
    return Reject(step, job, ClientReply::Outcome::kBusy);
  waiting_.Push(queue, std::move(job));
}

void SubtreeChecker::Cancel(const StepContext& step, const CancelCommands& cancel) {
  const auto reject_if_cancelled = [&](const Job& job) {
    const auto* const command = std::get_if<ClientCommand>(&job.call);
    if (command == nullptr || !cancel.calls.contains(command->call)) return false;
    Reject(step, job, ClientReply::Outcome::kBusy);
    return true;
  };
  waiting_.EraseIf(reject_if_cancelled);
  if (active_.has_value() && reject_if_cancelled(*active_)) TakeActive();
}

std::string SubtreeChecker::QueueOf(const Job& job) {
  if (const auto* const read = std::get_if<Read>(&job.call)) return "r" + read->request.caller.user;
  return "w" + std::get<ClientCommand>(job.call).command.caller.user;
}

bool SubtreeChecker::due(raft::Term term) const {
  if (!active_.has_value()) return !waiting_.empty();
  return !active_->holds || (calls_->hold_is_next() && applier_->applied().term == term);
}

absl::Status SubtreeChecker::Step(const StepContext& step) {
  while (active_.has_value() || !waiting_.empty()) {
    if (!active_.has_value()) {
      active_ = waiting_.Pop();
      waiting_.Charge(1);
    }
    if (step.running() && step.leads() && active_->term == step.raft.term) return Advance(step);
    Reject(step, TakeActive(), step.refusal());
  }
  return absl::OkStatus();
}

absl::Status SubtreeChecker::Advance(const StepContext& step) {
  if (!due(step.raft.term)) return absl::OkStatus();
  if (const ns::SnapshotId id = active_->check.snapshot();
      id != 0 && !applier_->state()->HasSnapshot(id)) {
    Reject(step, TakeActive(), ClientReply::Outcome::kBusy);
    return absl::OkStatus();
  }
  const ns::DirectoryTree& tree = applier_->state()->tree();
  const ns::ChangedDirectories changes = applier_->TakeChanges(/*watch=*/true);
  JFS_ASSIGN_OR_RETURN(const bool valid, active_->check.Survives(tree, applier_->rows(), changes));
  if (!valid) {
    if (++active_->restarts == kMaxRestarts) {
      Reject(step, TakeActive(), ClientReply::Outcome::kBusy);
    } else {
      active_->check.Restart();
      const std::string queue = QueueOf(*active_);
      waiting_.Push(queue, TakeActive());
    }
    return absl::OkStatus();
  }
  // The check stays before its last slice, which is repeated once the earlier commands are applied.
  ns::SubtreeCheck next = active_->check;
  JFS_ASSIGN_OR_RETURN(const std::optional<ns::SubtreeVerdict> verdict,
                       next.Advance(tree, applier_->rows(), config_.subtree_rows_per_step));
  if (verdict.has_value()) return Finish(step, *verdict);
  active_->check = std::move(next);
  // The rest of the subtree has grown, and other writes must not wait for that.
  if (std::exchange(active_->holds, false)) calls_->EndHold();
  return absl::OkStatus();
}

absl::Status SubtreeChecker::Finish(const StepContext& step, const ns::SubtreeVerdict& verdict) {
  if (Read* const read = std::get_if<Read>(&active_->call)) {
    ClientReply reply{.call = read->call, .at = applier_->applied(), .by_lease = read->by_lease};
    read->request.subtree = verdict;
    JFS_RETURN_IF_ERROR(applier_->state()->Read(applier_->rows(), read->request, &reply.reply));
    step.out->replies.push_back(std::move(reply));
    TakeActive();
  } else if (!active_->holds) {
    active_->holds = true;
    calls_->Hold();
  } else {
    active_->holds = false;  // AddHeld ends the hold
    ClientCommand call = std::get<ClientCommand>(TakeActive().call);
    std::visit(
        [&](auto& op) {
          if constexpr (requires { op.subtree; }) op.subtree = verdict;
        },
        call.command.operation);
    calls_->AddHeld(call, step.out);
  }
  return absl::OkStatus();
}

SubtreeChecker::Job SubtreeChecker::TakeActive() {
  if (std::exchange(active_->holds, false)) calls_->EndHold();
  if (applier_->state() != nullptr) applier_->TakeChanges(/*watch=*/false);
  return *std::exchange(active_, std::nullopt);
}

void SubtreeChecker::Reject(const StepContext& step, const Job& job, ClientReply::Outcome outcome) {
  const CallHandle call = std::visit([](const auto& one) { return one.call; }, job.call);
  step.out->replies.push_back({.call = call, .outcome = outcome, .leader = step.raft.leader});
}

}  // namespace jfs::node
