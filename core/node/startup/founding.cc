#include "core/node/startup/founding.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/status_macros.h"
#include "core/node/startup/log_conversion.h"
#include "core/node/startup/startup.h"
#include "core/ns/api/codec.h"
#include "core/raft/codec.h"

namespace jfs::node {
namespace {

// The token of the only batch.
constexpr uint64_t kToken = 1;

SharedBytes FirstCommand(const FoundingOptions& options) {
  // The clock of this machine may be wrong, and no other one can say so. So the batch has no time.
  ns::CommandBatch batch;
  batch.commands.push_back(
      {.ns = 0, .caller = options.caller, .operation = ns::BeginLineage{options.skip}});
  return SharedBytes(ns::EncodeCommandBatch(batch));
}

std::string LostEntries(const log::RecoveredLog& log, raft::LogIndex last) {
  if (!log.corrupt) return "";
  if (!log.last_index.has_value()) {
    return absl::StrCat("entries after index ", last.value, " may be lost, because ",
                        log.corruption);
  }
  if (*log.last_index <= last.value) return "";
  return absl::StrCat("entries ", last.value + 1, " to ", *log.last_index, " are lost, because ",
                      log.corruption);
}

}  // namespace

absl::StatusOr<Founding> PlanFounding(const log::RecoveredLog& log,
                                      const std::optional<AppliedRow>& state,
                                      const FoundingOptions& options) {
  JFS_ASSIGN_OR_RETURN(const Startup startup, DecideStartup(log, state));
  if (ReplaysOldLog(startup.recovered)) return RefuseOldLog();
  raft::EntryId base = startup.recovered.base;
  raft::EntryId last = base;
  if (!startup.recovered.entries.empty()) {
    const raft::Entry& end = startup.recovered.entries.back();
    last = {.index = end.index, .term = end.term};
  }
  Founding founding;
  founding.lost = LostEntries(log, last.index);
  if (log.existed && startup.recovered.hard_state.recovering) {
    absl::StrAppend(&founding.lost, founding.lost.empty() ? "" : "; ",
                    "this disk had not caught up with the other masters, so much may be missing");
  }
  if (startup.recovered.state_lost) {
    if (!state.has_value()) {
      return absl::FailedPreconditionError(
          absl::StrCat("the log begins after index ", base.index.value,
                       ", and there is no state with what was before"));
    }
    founding.lost = absl::StrCat("everything after index ", state->at.index.value,
                                 " is lost, because the log begins after index ", base.index.value);
    base = last = state->at;
  }
  if (last == raft::EntryId{}) {
    return absl::FailedPreconditionError("this disk has neither a state nor log entries");
  }
  if (startup.reset_log_to.has_value() || startup.recovered.state_lost) {
    founding.batch.reset_to = log::EntryId{base.index.value, base.term.value};
  }
  founding.last = last;
  founding.replayed = last.index - std::max(base.index, state ? state->at.index : base.index);

  // A term of its own tells this entry from those that the earlier cluster may still write.
  const raft::Term term = std::max(startup.recovered.hard_state.term, last.term) + 1;
  const raft::Entry first = {.term = term,
                             .index = last.index + 1,
                             .kind = raft::EntryKind::kCommand,
                             .payload = FirstCommand(options)};
  raft::HardState hard_state;
  hard_state.term = term;
  hard_state.membership.as_of = first.index;
  hard_state.membership.as_of_term = term;
  founding.batch.token = kToken;
  founding.batch.hard_state = raft::EncodeHardState(hard_state);
  founding.batch.entries.push_back(ToLog(first));
  founding.batch.corruption_repaired = log.corrupt;
  return founding;
}

Founder::Founder(const log::Options& log, std::optional<AppliedRow> state, FoundingOptions options)
    : state_(std::move(state)), options_(std::move(options)), recovery_(log) {}

Founder::Output Founder::Start() { return OnRecovery(recovery_.Start()); }

Founder::Output Founder::Step(const log::DiskCompletion& completion) {
  if (log_ == nullptr) return OnRecovery(recovery_.Step(completion));
  return OnLog(log_->Complete(completion));
}

Founder::Output Founder::OnRecovery(log::RecoveryOutput recovered) {
  if (!recovered.finished) return {.disk = std::move(recovered.requests)};
  if (!recovered.status.ok()) return {.finished = true, .status = recovered.status};
  absl::StatusOr<Founding> founding = PlanFounding(recovery_.recovered(), state_, options_);
  if (!founding.ok()) return {.finished = true, .status = founding.status()};
  founding_ = *std::move(founding);
  log_ = recovery_.TakeLog();
  return OnLog(log_->Append(founding_.batch));
}

Founder::Output Founder::OnLog(log::LogOutput written) {
  return {.disk = std::move(written.requests),
          .finished = !written.error.ok() || !written.durable.empty(),
          .status = written.error};
}

}  // namespace jfs::node
