#include "core/node/raft/rollback_guard.h"

#include <utility>

#include "absl/strings/str_cat.h"

#include "core/blocks/authority.h"

namespace jfs::node {
namespace {

// Positions of different lineages are not comparable: a restore is a deliberate rollback.
bool ProvesLoss(const ns::Namespace& state, const PositionSeen& seen, bool proven) {
  return seen.position.lineage() == state.position().lineage() &&
         (proven ||
          !blocks::DescendsFrom(
              {seen.position, seen.last_stamp},
              blocks::MasterState{state.position(), state.cluster_mode()}.observed_position(),
              state.authority().gaps)) &&
         state.has_namespaces() && state.recovery().state == ns::RecoveryState::kNone;
}

}  // namespace

void RollbackGuard::OnReport(const StepContext& step, const ns::Namespace& state, PositionSeen seen,
                             bool diverged) {
  if (!step.leads() || (report_.has_value() && report_->term == step.raft.term)) return;
  if (!ProvesLoss(state, seen, diverged)) return;
  report_ = {std::move(seen), diverged, step.raft.term, calls_->next_number()};
}

void RollbackGuard::Step(const StepContext& step, const ns::Namespace& state) {
  if (!state.safe_mode()) confirmed_in_ = {};
  Examine(step, state);
  ExplainRefusals(step);
}

void RollbackGuard::Examine(const StepContext& step, const ns::Namespace& state) {
  if (!report_.has_value() || !calls_->DecidedBefore(report_->next_call)) return;
  Report report = *std::exchange(report_, std::nullopt);
  if (report.term != step.raft.term || !ProvesLoss(state, report.seen, report.proven)) {
    return;
  }
  if (!state.safe_mode()) {
    calls_->AddInternal(ns::SetSafeMode{.on = true});
    // Only the commit proves that this master still leads, so the log line waits for it.
    report_ = {std::move(report.seen), /*proven=*/true, report.term, calls_->next_number()};
    return;
  }
  if (std::exchange(confirmed_in_, step.raft.term) == step.raft.term) return;
  const uint64_t seen = report.seen.position.sequence();
  step.out->events.push_back(
      {Event::Severity::kError,
       absl::StrCat(
           "the disks of a majority of the masters were rolled back, or a copy of them has run: ",
           report.seen.witness, " has seen changes that this cluster lacks",
           seen == ns::Position::kDiverged || seen <= state.position().sequence()
               ? ""
               : absl::StrCat(", up to ", seen),
           ", and the cluster is at ", state.position().sequence(),
           ". It is in safe mode now. Do not leave safe mode, but see 'After a rollback' "
           "in docs/operating/recover.md")});
}

// HDFS's message would advise the operator to leave safe mode.
void RollbackGuard::ExplainRefusals(const StepContext& step) const {
  if (!confirmed(step.raft.term)) return;
  for (ClientReply& answer : step.out->replies) {
    if (answer.reply.code != ns::Code::kSafeMode) continue;
    answer.reply.code = ns::Code::kSafeModeAfterRollback;
    // WebHDFS and the shell show only the first line.
    answer.reply.arguments.front() += " after a rollback of the masters' disks";
  }
}

}  // namespace jfs::node
